package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.core.CallRules;
import dev.quorate.core.Limits;
import dev.quorate.objects.call.RemoteMethod;
import dev.quorate.objects.call.Signature;
import dev.quorate.simulator.fault.Feature;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@SuppressWarnings("serial")
class OrdinaryJavaTest {
    static class Denied extends RuntimeException {
        Denied(String message) {
            super(message);
        }
    }

    static class NoFunds extends Denied {
        final long missing;

        NoFunds(long missing) {
            super("lacks " + missing);
            this.missing = missing;
        }
    }

    private static class Hidden extends NoFunds {
        Hidden() {
            super(7);
        }
    }

    static class Unwritable extends Denied {
        final Object cause = new Object();

        Unwritable() {
            super("no");
        }
    }

    static class Coded extends RuntimeException {
        final int code;

        Coded(int code, String message) {
            super(message);
            this.code = code;
        }
    }

    static class NotFound extends RuntimeException {
        NotFound(String id) {
            super("no deal " + id);
        }
    }

    interface Bank {
        void pay() throws Denied, Coded, NotFound;
    }

    static final class Failing implements Bank {
        private final transient RuntimeException failure;

        Failing(RuntimeException failure) {
            this.failure = failure;
        }

        @Override
        public void pay() {
            throw failure;
        }
    }

    private static final RemoteMethod PAY = RemoteMethod.of(Bank.class).get(0);

    private static LocalClient throwing(RuntimeException failure, int level) {
        return LocalClient.of(
                ObjectService.of(Bank.class, () -> new Failing(failure)), new CallRules(level, Limits.defaults()));
    }

    private static Throwable arrived(RuntimeException failure) {
        return catchThrowable(ObjectClient.of(Bank.class, throwing(failure, 5))::pay);
    }

    private static byte[] reply(RuntimeException failure, int level) {
        return throwing(failure, level).invoke(PAY.encode(new Object[0])).join();
    }

    @Test
    void aSubclassArrivesAsItsNearestClassThatCanTravel() {
        assertThat(arrived(new NoFunds(3)))
                .isExactlyInstanceOf(NoFunds.class)
                .hasMessage("lacks 3")
                .hasFieldOrPropertyWithValue("missing", 3L);
        assertThat(arrived(new Hidden())).isExactlyInstanceOf(NoFunds.class).hasMessage("lacks 7");
        assertThat(arrived(new Unwritable())).isExactlyInstanceOf(Denied.class).hasMessage("no");
    }

    @Test
    void level5AppendsTheSubclassToTheReplyOfLevel4() {
        String declared = "\1\17Denied(message)\1\1\7lacks 3";
        assertThat(reply(new NoFunds(3), 4)).asString(StandardCharsets.UTF_8).isEqualTo(declared);
        assertThat(reply(new NoFunds(3), 5))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo(declared + "\1\1\7lacks 3\26NoFunds(message, long)\6");
    }

    @Test
    void aClientWithoutTheSubclassGetsTheDeclaredClass() {
        byte[] reply = reply(new NoFunds(3), 5);
        byte[] unknown = new String(reply, StandardCharsets.UTF_8)
                .replace("NoFunds", "NoMoney")
                .getBytes(StandardCharsets.UTF_8);
        assertThatThrownBy(() -> Signature.of(Bank.class).get(0).answer(unknown))
                .isExactlyInstanceOf(Denied.class)
                .hasMessage("lacks 3");
        assertThatThrownBy(() -> PAY.decode(reply)).isExactlyInstanceOf(Denied.class);
    }

    @Test
    void anExceptionMayHaveAnyConstructor() {
        assertThat(arrived(new Coded(4, "no")))
                .isExactlyInstanceOf(Coded.class)
                .hasMessage("no")
                .hasFieldOrPropertyWithValue("code", 4);
        assertThat(arrived(new NotFound("x")))
                .isExactlyInstanceOf(NotFound.class)
                .hasMessage("no deal x");
    }

    interface Clock {
        Instant time();
    }

    record AgreedClock(Agreed agreed) implements Clock {
        @Override
        public Instant time() {
            return agreed.time();
        }
    }

    @Test
    void aTestReadsTheTimeThatItsServiceSees() {
        LocalClient client = LocalClient.of(ObjectService.of(Clock.class, AgreedClock::new));
        client.as(1).advance(Duration.ofDays(1));
        assertThat(client.now())
                .isEqualTo("2030-01-02T00:00:00Z")
                .isEqualTo(ObjectClient.of(Clock.class, client).time());
    }

    interface Query {
        @ReadOnly
        long balance() throws Denied;
    }

    static final class Overdrawn implements Query {
        @Override
        public long balance() {
            throw new NoFunds(3);
        }
    }

    @Test
    @Tag("long")
    void aSimulationExpectsTheSubclassOfAFastRead() {
        ObjectSimulation.of(Query.class, Overdrawn::new)
                .replicas(4)
                .without(Feature.values())
                .with(Feature.MAP, Feature.FAST_READS)
                .requireHolds(1);
    }
}
