package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.objects.evolution.SinceVersion;
import org.junit.jupiter.api.Test;

/** The check for an upgrade without a stop passes code that writes the same states, and names what would split a cluster. */
@SuppressWarnings("SameNameButDifferent")
class SideBySideTest {
    interface Accounts {
        void open(String name);
    }

    static final class First implements Accounts {
        enum Status {
            OPEN
        }

        private final StoredMap<String, Status> accounts = new StoredMap<>();

        @Override
        public void open(String name) {
            accounts.put(name, Status.OPEN);
        }
    }

    static final class WithConstant implements Accounts {
        enum Status {
            OPEN,
            FROZEN
        }

        private final StoredMap<String, Status> accounts = new StoredMap<>();

        @Override
        public void open(String name) {
            accounts.put(name, Status.OPEN);
        }
    }

    interface Later {
        interface Accounts {
            void open(String name);

            @SinceVersion(1)
            long freeze(String name);
        }
    }

    static final class WithVersion implements Later.Accounts {
        private final StoredMap<String, First.Status> accounts = new StoredMap<>();

        @SinceVersion(1)
        private final StoredSet<String> frozen = new StoredSet<>();

        @SinceVersion(1)
        private long freezes;

        @Override
        public void open(String name) {
            accounts.put(name, First.Status.OPEN);
        }

        @Override
        public long freeze(String name) {
            frozen.add(name);
            return ++freezes;
        }
    }

    static final class Counting implements Accounts {
        long opened;

        @Override
        public void open(String name) {
            opened++;
        }
    }

    static final class CountingLater implements Accounts {
        @SinceVersion(1)
        long opened;

        @Override
        public void open(String name) {
            opened++;
        }
    }

    static final class Stateless implements Accounts {
        @Override
        public void open(String name) {}
    }

    private final ObjectService first = ObjectService.of(Accounts.class, First::new);
    private final ObjectService versioned =
            ObjectService.of(Later.Accounts.class, WithVersion::new).serviceVersions(0, 1);

    private static byte[] stateAfterACall(ObjectService service) {
        ObjectClient.of(Accounts.class, LocalClient.of(service)).open("ann");
        return TwoReplicas.state(service);
    }

    @Test
    void anUnusedConstantChangesTheStateAndIsNamed() {
        ObjectService next = ObjectService.of(Accounts.class, WithConstant::new);
        next.requireCompatibleWith(first.description());

        assertThatThrownBy(() -> next.requireSideBySideWith(first.description(), 0))
                .isInstanceOf(UnfitException.class)
                .hasMessageContainingAll("stored Accounts.accounts", "offline upgrade");
        assertThat(stateAfterACall(next)).isNotEqualTo(stateAfterACall(first));
    }

    @Test
    void whatALaterServiceVersionAddsPasses() {
        versioned.requireSideBySideWith(first.description(), 0);

        assertThat(stateAfterACall(versioned)).isEqualTo(stateAfterACall(first));
    }

    @Test
    void whatIsNewInTheVersionInForceIsNamed() {
        assertThatThrownBy(() -> versioned.requireSideBySideWith(first.description(), 1))
                .hasMessageContainingAll("method Accounts.freeze", "field Accounts.freezes", "@SinceVersion(2)");
    }

    @Test
    void aMarkOnWhatExistsAlreadyIsNamed() {
        ObjectService running = ObjectService.of(Accounts.class, Counting::new);
        ObjectService next =
                ObjectService.of(Accounts.class, CountingLater::new).serviceVersions(0, 1);
        assertThat(TwoReplicas.state(next)).isNotEqualTo(TwoReplicas.state(running));

        assertThatThrownBy(() -> next.requireSideBySideWith(running.description(), 0))
                .hasMessageContainingAll("field Accounts.opened", "@SinceVersion");
    }

    @Test
    void theFirstStoredCollectionOfAnObjectWithoutFieldsIsNamed() {
        ObjectService running = ObjectService.of(Accounts.class, Stateless::new);
        assertThat(TwoReplicas.state(first)).isNotEqualTo(TwoReplicas.state(running));

        assertThatThrownBy(() -> first.requireSideBySideWith(running.description(), 0))
                .hasMessageContainingAll("stored Accounts.accounts", "@SinceVersion(1)");
    }

    @Test
    void theCodeMustRunTheVersionInForce() {
        assertThatThrownBy(() -> versioned.requireSideBySideWith(first.description(), 2))
                .hasMessageContaining("cannot run service version 2");
    }

    @Test
    void aMarkBeyondTheDeclaredVersionsIsRefused() {
        assertThatThrownBy(() -> ObjectService.of(Later.Accounts.class, WithVersion::new)
                        .requireSideBySideWith(first.description(), 0))
                .hasMessageContainingAll("Accounts.freeze", "serviceVersions");
    }
}
