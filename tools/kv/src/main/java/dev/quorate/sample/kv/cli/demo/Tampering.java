package dev.quorate.sample.kv.cli.demo;

import dev.quorate.core.ReplicaId;
import dev.quorate.sample.kv.cli.demo.TamperedReplica.Order;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The one replica of {@code kv play} that may lie or have a corrupt state. A second would exceed what the cluster tolerates, and could
 * get the honest replicas blamed. A replica counts as faulty from its first order until it reports that no effect is left. Thread-safe.
 */
final class Tampering {
    /** @param falseAnswer its last answer, if that was wrong */
    private record Suspect(ReplicaId id, Order order, Optional<String> falseAnswer) {}

    /** How many orders each replica has been given since it started. */
    private final Map<ReplicaId, Integer> ordersGiven = new TreeMap<>();

    private Optional<Suspect> last = Optional.empty();

    private Optional<Suspect> suspect(ReplicaId id) {
        return last.filter(suspect -> suspect.id().equals(id));
    }

    synchronized Optional<ReplicaId> replica() {
        return last.map(Suspect::id);
    }

    /** Why no replica may be tampered with now. */
    synchronized Optional<String> obstacle() {
        return last.map(suspect -> "the cluster tolerates one faulty replica, and " + suspect.id()
                + (suspect.order() == Order.LIE ? " lies" : " has not repaired its state yet"));
    }

    synchronized boolean isToldToLie(ReplicaId id) {
        return suspect(id).filter(suspect -> suspect.order() == Order.LIE).isPresent();
    }

    /** Its label on the dashboard. */
    synchronized Optional<String> conditionOf(ReplicaId id) {
        return suspect(id)
                .flatMap(suspect -> suspect.falseAnswer()
                        .map(answer -> "liar: " + describe(answer))
                        .or(() -> Optional.of("corrupt").filter(_ -> suspect.order() == Order.ALTER_THE_STATE)));
    }

    private static String describe(String answer) {
        return "answers " + answer + "; the client accepts " + Balance.AMOUNT;
    }

    /** Throws an {@link IllegalStateException} if another click has come first. */
    synchronized void order(ReplicaId id, ReplicaProcess process, Order order) {
        boolean isAllowed =
                order == Order.TELL_THE_TRUTH ? isToldToLie(id) : obstacle().isEmpty();
        if (!isAllowed) {
            throw new IllegalStateException(obstacle().orElse(id + " does not lie"));
        }
        try {
            order.giveTo(process);
        } catch (IOException e) {
            throw new IllegalStateException(id + " is not running", e);
        }
        ordersGiven.merge(id, 1, Integer::sum);
        last = Optional.of(new Suspect(id, order, suspect(id).flatMap(Suspect::falseAnswer)));
    }

    /** A process forgets its orders, but its store keeps their effects. */
    synchronized void onEnded(ReplicaId id) {
        ordersGiven.remove(id);
        suspect(id).ifPresent(_ -> last = Optional.of(new Suspect(id, Order.TELL_THE_TRUTH, Optional.empty())));
    }

    synchronized void onAnswer(ReplicaId id, String answer, Consumer<String> log) {
        suspect(id).ifPresent(suspect -> {
            Optional<String> falseAnswer = Optional.of(answer).filter(given -> !given.equals(Balance.AMOUNT));
            if (falseAnswer.isPresent() && suspect.falseAnswer().isEmpty()) {
                log.accept(id + " gives a false answer: it " + describe(answer));
            }
            last = Optional.of(new Suspect(id, suspect.order(), falseAnswer));
        });
    }

    /** See {@link Balance#ordersUndoneBy}. */
    synchronized void onUndone(ReplicaId id, int orders, Consumer<String> log) {
        suspect(id).filter(_ -> ordersGiven.getOrDefault(id, 0) == orders).ifPresent(suspect -> {
            last = Optional.empty();
            log.accept(id
                    + (suspect.order() == Order.ALTER_THE_STATE
                            ? " has detected that its state differs from its peers', and has repaired it"
                            : " gives true answers again"));
        });
    }
}
