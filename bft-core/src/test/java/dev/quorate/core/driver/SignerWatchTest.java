package dev.quorate.core.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.RecordingSigner;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Digest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class SignerWatchTest {
    private final Queue<SubstituteLoggingEvent> logged = new ArrayDeque<>();
    private Sealer sealer;
    private SignerWatch watch;
    private long now;

    private void begin(Protocol protocol, int n) {
        ConfigAndKeys keys = ConfigAndKeys.of(protocol, n, 0, Limits.defaults());
        sealer = new Sealer(keys.config(), 0, new RecordingSigner(keys.replica(0)), Optional.empty());
        watch = new SignerWatch(
                keys.config(),
                sealer,
                () -> now,
                new EventRecordingLogger(new SubstituteLogger("", logged, false), logged));
    }

    private Optional<Event> signIn(long millis) {
        sealer.meter().whenSigning(() -> now += Duration.ofMillis(millis).toNanos());
        sealer.signStatement(Digest.sha256());
        assertThat(watch.hasSigned()).isTrue();
        return watch.poll();
    }

    @Test
    void oneOutageIsNotTakenForTheSignersSpeed() {
        begin(Protocol.PBFT, 4);

        assertThat(signIn(60_000)).isEmpty();
        assertThat(signIn(5)).contains(new Event.SignerTimed(Duration.ofMillis(5)));
        assertThat(signIn(60_000)).isEmpty();
        assertThat(watch.hasSigned()).isFalse();
        assertThat(logged).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"31, 10, set votesPerSignature", "4, 300, raise viewTimeoutMillis"})
    void aSignerThatIsTooSlowForAFailoverIsNamedOnceWithTheRemedy(int n, long millis, String remedy) {
        begin(Protocol.PBFT, n);
        for (int i = 0; i < 4; i++) {
            signIn(millis + i);
        }

        assertThat(logged)
                .singleElement()
                .satisfies(line ->
                        assertThat(line.getArgumentArray()[2]).asString().startsWith(remedy));
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 4, 125", "MINBFT, 3, 500"})
    void othersDrawNoWarning(Protocol protocol, int n, long millis) {
        begin(protocol, n);
        signIn(millis);

        assertThat(signIn(millis)).isPresent();
        assertThat(logged).isEmpty();
    }
}
