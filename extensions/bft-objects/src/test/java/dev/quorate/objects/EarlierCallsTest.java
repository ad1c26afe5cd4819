package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls in the format of commit 58424897 are rolled back like any other. They may be from its log, so the replica warns. */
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

    private final Logger log = Logger.getLogger(ObjectService.class.getName());
    private final List<String> warnings = new ArrayList<>();
    private final LocalClient client = LocalClient.of(ObjectService.of(Groups.class, Numbered::new));
    private final Groups groups = ObjectClient.of(Groups.class, client);

    @BeforeEach
    void listen() {
        log.setFilter(entry -> !entry.getMessage().contains("Groups.open") || !warnings.add(entry.getMessage()));
    }

    @AfterEach
    void stopListening() {
        log.setFilter(null);
    }

    private void failInFirstFormat(String name) {
        byte[] call = Signature.of(Groups.class).get(0).firstFormat(new Object[] {name});
        assertThat(client.invoke(call)).isCompletedExceptionally();
    }

    @ParameterizedTest
    @ValueSource(strings = {"late", "unrestorable"})
    void changesThatAreUndoneCauseOneWarning(String name) {
        failInFirstFormat(name);
        failInFirstFormat(name);
        assertThat(groups.open("first")).isEqualTo(1);
        assertThat(warnings).singleElement().asString().contains("58424897");
    }

    @Test
    void otherFailuresCauseNone() {
        failInFirstFormat("early");
        assertThatThrownBy(() -> groups.open("late")).hasCauseInstanceOf(IllegalArgumentException.class);
        assertThat(warnings).isEmpty();
    }
}
