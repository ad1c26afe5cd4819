package dev.quorate.simulator.check;

import static dev.quorate.simulator.observation.Observation.Invoked.Order.READ;
import static dev.quorate.simulator.observation.Observation.Invoked.Order.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Observation.Invoked.Order;
import dev.quorate.simulator.observation.Violation;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CallOrderCheckerTest {
    private static final ClientId CLIENT = new ClientId(0);

    private final Checker checker = new CallOrderChecker();

    private void call(long ticket, Order order) {
        assertThat(checker.observe(new Observation.Invoked(0, CLIENT, 1, ticket, Bytes.EMPTY, order)))
                .isEmpty();
    }

    private Optional<Violation> complete(long ticket, long session, long number) {
        return checker.observe(new Observation.Completed(
                0, CLIENT, 1, ticket, Result.ok(Bytes.EMPTY), Optional.of(new RequestId(CLIENT, session, number))));
    }

    @Test
    void callsMayCompleteInAnyOrder() {
        call(1, WRITE);
        call(2, WRITE);

        assertThat(complete(2, 1, 2)).isEmpty();
        assertThat(complete(1, 1, 1)).isEmpty();
    }

    @ParameterizedTest(name = "call {0} completes first")
    @ValueSource(longs = {1, 2})
    void aLaterCallMustNotGetALowerNumber(long first) {
        call(1, WRITE);
        call(2, WRITE);

        assertThat(complete(first, 1, 3 - first)).isEmpty();
        assertThat(complete(3 - first, 1, first).map(Violation::invariant)).contains("call-order");
    }

    @Test
    void fastReadsMayOvertakeEachOtherButNoWrite() {
        call(1, READ);
        call(2, READ);
        call(3, WRITE);

        assertThat(complete(1, 1, 3)).isEmpty();
        assertThat(complete(2, 1, 1)).isEmpty();
        assertThat(complete(3, 1, 2).map(Violation::invariant)).contains("call-order");
    }

    @Test
    void anIndependentReadMayBeOrderedAfterALaterWrite() {
        call(1, Order.NONE);
        call(2, WRITE);

        assertThat(complete(2, 1, 1)).isEmpty();
        assertThat(complete(1, 1, 2)).isEmpty();
    }

    @Test
    void numbersStartOverAfterAnEviction() {
        call(1, WRITE);
        call(2, WRITE);

        assertThat(complete(1, 1, 5)).isEmpty();
        assertThat(complete(2, 2, 1)).isEmpty();
    }
}
