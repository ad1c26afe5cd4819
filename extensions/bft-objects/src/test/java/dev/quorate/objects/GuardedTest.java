package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.call.Signature;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** A client without rights reaches none of the service's constructors, and no check of rights changes the state. */
@SuppressWarnings("SameNameButDifferent")
class GuardedTest {
    private static final ClientId OWNER = new ClientId(0);

    record Word(String text) {
        Word {
            if (text.equals("fatal")) {
                throw new StackOverflowError();
            }
        }
    }

    interface Desk {
        void invite(int client);

        void say(Word word);

        @ReadOnly
        int checks();
    }

    /** A client's copy of the types, without their checks. */
    interface Hostile {
        record Word(String text) {}

        interface Desk {
            void say(Word word);
        }
    }

    /** Its checks are careless: they count themselves in the state. */
    static final class Office implements Desk, Guarded {
        private final SortedMap<Integer, Integer> checks = new TreeMap<>();
        private final StoredSet<Integer> invited = new StoredSet<>();
        private final StoredMap<Word, Long> secret = new StoredMap<>();
        private final StoredMap<Word, Long> said =
                new StoredMap<>(WatchRule.<Word>anyone().onlyFor(this::isKnown));

        private boolean isKnown(ClientId client) {
            checks.merge(client.value(), 1, Integer::sum);
            return client.equals(OWNER) || invited.contains(client.value());
        }

        @Override
        public boolean admits(ClientId client, String method) {
            return method.equals("checks") || isKnown(client);
        }

        @Override
        public void invite(int client) {
            invited.add(client);
        }

        @Override
        public void say(Word word) {
            said.put(word, secret.size());
        }

        @Override
        public int checks() {
            return checks.size();
        }
    }

    private final ObjectService service = ObjectService.of(Desk.class, Office::new);
    private final LocalClient owner = LocalClient.of(service);
    private final LocalClient stranger = owner.as(1);

    private static void assertRefused(ThrowingCallable call, String reason) {
        assertThatThrownBy(call).isInstanceOf(InvocationException.class).hasMessageContaining(reason);
    }

    private static Entries<Hostile.Word, Long> entries(String field) {
        return Entries.ofMap(Desk.class, field, Hostile.Word.class, Long.class);
    }

    @Test
    void aStrangersArgumentsAreNotRead() {
        Hostile.Desk desk = ObjectClient.of(Hostile.Desk.class, stranger);

        assertRefused(() -> desk.say(new Hostile.Word("fatal")), "client 1 may not call Desk.say");

        ObjectClient.of(Desk.class, owner).invite(1);
        desk.say(new Hostile.Word("hello"));
        assertThatThrownBy(() -> desk.say(new Hostile.Word("fatal"))).isInstanceOf(StackOverflowError.class);
    }

    @Test
    void aStrangersKeysAreNotRead() throws InterruptedException {
        Span<Hostile.Word> fatal = Span.from(new Hostile.Word("fatal"));

        assertRefused(() -> entries("secret").watch(owner, fatal), "WatchRule");
        assertRefused(() -> entries("said").watch(stranger, fatal), "WatchRule");
        assertThat(entries("said").watch(owner, Span.all()).position()).isEqualTo(SequenceNumber.ZERO);
    }

    @Test
    void whatAGuardChangesIsUndone() {
        Desk desk = ObjectClient.of(Desk.class, owner);

        desk.invite(2);
        assertRefused(() -> ObjectClient.of(Desk.class, stranger).invite(1), "may not call");

        assertThat(desk.checks()).isZero();
    }

    @Test
    void whatAWatchRuleChangesIsUndone() {
        assertRefused(() -> entries("said").watch(stranger, Span.all()), "WatchRule");

        assertThat(ObjectClient.of(Desk.class, owner).checks()).isZero();
    }

    @Test
    void aFastReadDoesNotSeeWhatAGuardChanged() {
        TwoReplicas replicas = new TwoReplicas(() -> ObjectService.of(Desk.class, Office::new));
        replicas.callAs(1);
        Desk desk = replicas.proxy(Desk.class);

        assertRefused(() -> desk.invite(1), "may not call");

        assertThat(desk.checks()).isZero();
    }

    @Test
    void aFastReadDoesNotSeeWhatAWatchRuleChanged() {
        TwoReplicas replicas = new TwoReplicas(() -> ObjectService.of(Desk.class, Office::new));
        replicas.callAs(1);

        assertRefused(() -> entries("said").watch(replicas, Span.all()), "WatchRule");

        assertThat(replicas.proxy(Desk.class).checks()).isZero();
    }

    @Test
    void aCallIsNamedWithoutReadingItsArguments() {
        Signature say = Signature.of(Hostile.Desk.class).get(0);
        Object[] fatal = {new Hostile.Word("fatal")};

        assertThat(methodOf(say.call(fatal))).contains("Desk.say");
        assertThat(methodOf(say.firstFormat(fatal))).contains("Desk.say");
        assertThat(methodOf(new byte[3])).isEmpty();
    }

    private Optional<String> methodOf(byte[] call) {
        return service.methodOf(Operation.of(OWNER, SequenceNumber.ZERO, Bytes.wrap(call), CallRules.newest()));
    }
}
