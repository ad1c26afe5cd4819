package dev.quorate.core.check;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;

/** A set that only grows. Each observer hears once of each element, through an agenda, so that long chains need no deep stack. */
final class Facts<T> {
    private final Queue<Runnable> agenda;
    private final Set<T> known = new LinkedHashSet<>();
    private final List<Consumer<T>> observers = new ArrayList<>();

    Facts(Queue<Runnable> agenda) {
        this.agenda = agenda;
    }

    void add(T fact) {
        if (known.add(fact)) {
            observers.forEach(observer -> tell(observer, fact));
        }
    }

    /** Reports the present elements and all later ones. */
    void observe(Consumer<T> observer) {
        observers.add(observer);
        known.forEach(fact -> tell(observer, fact));
    }

    private void tell(Consumer<T> observer, T fact) {
        agenda.add(() -> observer.accept(fact));
    }

    Set<T> known() {
        return known;
    }
}
