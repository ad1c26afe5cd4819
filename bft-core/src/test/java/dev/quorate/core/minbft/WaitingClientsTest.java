package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.View;
import dev.quorate.core.smr.TestParts;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replica 2 asks for another view all the time. The timeout is ten intervals, and a client is done after 81 quiet ones. */
final class WaitingClientsTest extends TestParts {
    private final WaitingClients clients = new WaitingClients(parts.synchronizer, SMALL);

    WaitingClientsTest() {
        parts.synchronizer.onPeerView(id(2), new View(1));
        repeat(100, clients::onTick);
    }

    private boolean supportsAfter(int ticks, long number) {
        repeat(ticks, clients::onTick);
        clients.onRepeated(request(0, 1, number));
        return !left.isEmpty();
    }

    @Test
    void aClientThatRepeatsARequestForOneTimeoutGetsThePeerSupport() {
        assertThat(List.of(supportsAfter(0, 1), supportsAfter(9, 1), supportsAfter(1, 1)))
                .containsExactly(false, false, true);
    }

    @ParameterizedTest
    @CsvSource({"81, false", "82, true"})
    void anotherRequestIsWatchedOnlyOnceTheClientIsDoneWithTheFirst(int quiet, boolean isWatched) {
        supportsAfter(0, 1);
        supportsAfter(quiet, 2);

        assertThat(supportsAfter(10, 2)).isEqualTo(isWatched);
    }

    @Test
    void aNewViewGetsTheFullTimeout() {
        supportsAfter(0, 1);

        clients.startOver();

        assertThat(supportsAfter(10, 1)).isFalse();
    }
}
