package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.objects.call.Signature;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls in the format of commit 58424897 are rolled back like any other. They may be from its log, so a rehearsal finds them. */
class EarlierCallsTest {
    interface Groups {
        int open(String name);
    }

    private static final class Numbered implements Groups {
        private final List<Set<String>> groups = new ArrayList<>();

        @Override
        public int open(String name) {
            if (name.equals("early")) {
                throw new IllegalArgumentException();
            }
            groups.add(name.equals("unrestorable") ? new TreeSet<>(Comparator.reverseOrder()) : new TreeSet<>());
            if (name.equals("late")) {
                throw new IllegalArgumentException();
            }
            return groups.size();
        }
    }

    private final ObjectService service = ObjectService.of(Groups.class, Numbered::new);
    private final LocalClient client = LocalClient.of(service);
    private final Groups groups = ObjectClient.of(Groups.class, client);

    private Optional<String> firstChangedIn(Runnable rehearsal) {
        return service.serviceMap().earlierCalls().orElseThrow().firstChangedIn(rehearsal);
    }

    private void failInFirstFormat(String name) {
        byte[] call = Signature.of(Groups.class).get(0).firstFormat(new Object[] {name});
        assertThat(client.invoke(call)).isCompletedExceptionally();
    }

    @ParameterizedTest
    @ValueSource(strings = {"late", "unrestorable"})
    void changesThatAreUndoneAreFound(String name) {
        assertThat(firstChangedIn(() -> failInFirstFormat(name)))
                .get()
                .asString()
                .contains("Groups.open");
        assertThat(groups.open("first")).isEqualTo(1);
    }

    @Test
    void otherFailuresAreNot() {
        assertThat(firstChangedIn(() -> {
                    failInFirstFormat("early");
                    assertThatThrownBy(() -> groups.open("late")).hasCauseInstanceOf(IllegalArgumentException.class);
                }))
                .isEmpty();
    }
}
