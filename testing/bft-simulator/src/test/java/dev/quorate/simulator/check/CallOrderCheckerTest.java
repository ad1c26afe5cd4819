package dev.quorate.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Violation;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CallOrderCheckerTest {
    private static final ClientId CLIENT = new ClientId(0);
    private static final Bytes WRITE = Bytes.wrap(new byte[] {1});
    private static final Bytes READ = Bytes.wrap(new byte[] {2});

    private final Checker checker = new CallOrderChecker(READ::equals);

    private void call(long ticket, Bytes operation) {
        assertThat(checker.observe(new Observation.Invoked(0, CLIENT, 1, ticket, operation)))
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
    void aFastReadMayBeOrderedAfterALaterCall() {
        call(1, READ);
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
