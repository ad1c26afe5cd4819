package dev.quorate.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.message.Handover;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Who speaks in an epoch that has ended is told how the cluster went on. */
class HandoversTest {
    private final EndedEpochs epochs = new EndedEpochs(ConfigAndKeys.pbft(4));
    private Handovers handovers = Handovers.NONE;

    private Bytes end(Verified<Handover> how) {
        handovers = handovers.with(how);
        return how.frame();
    }

    @Test
    void whoWasAwayForSeveralRenewalsIsToldTheNewest() {
        List<Bytes> words = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            words.add(epochs.word());
            end(epochs.renew());
        }
        words.add(epochs.word());
        Bytes newest = end(epochs.renew());

        assertThat(words)
                .allSatisfy(word -> assertThat(handovers.endOf(word).map(Handovers.Ended::frame))
                        .contains(newest));
        assertThat(handovers.endOf(epochs.word()).map(Handovers.Ended::frame))
                .as("of the epoch in force")
                .isEmpty();
    }

    @Test
    void whoMissedAChangeIsToldTheLastRenewalBeforeItAndThenTheChange() {
        Bytes first = epochs.word();
        end(epochs.renew());
        Bytes second = epochs.word();
        Bytes renewal = end(epochs.renew());
        Bytes third = epochs.word();
        Bytes change = end(epochs.change(3));
        Bytes fourth = epochs.word();
        Bytes later = end(epochs.renew());

        assertThat(handovers.endOf(first).map(Handovers.Ended::frame)).contains(renewal);
        assertThat(handovers.endOf(second).map(Handovers.Ended::frame)).contains(renewal);
        assertThat(handovers.endOf(third).map(Handovers.Ended::frame)).contains(change);
        assertThat(handovers.endOf(fourth).map(Handovers.Ended::frame)).contains(later);
    }

    @Test
    @DisplayName("Whoever missed more than 16 changes needs a current configuration; renewals do not count")
    void theLastChangesAreKnown() {
        List<Bytes> words = new ArrayList<>();
        for (int i = 0; i < Handovers.KEPT + 3; i++) {
            end(epochs.renew());
            words.add(epochs.word());
            end(epochs.change(2 + i));
        }

        assertThat(words.subList(0, 3))
                .allSatisfy(word -> assertThat(handovers.endOf(word).map(Handovers.Ended::frame))
                        .isEmpty());
        assertThat(words.subList(3, words.size()))
                .allSatisfy(word -> assertThat(handovers.endOf(word).map(Handovers.Ended::frame))
                        .isPresent());
    }

    private List<Bytes> forProofs() {
        return handovers.leadingTo(epochs.now().config().epoch()).values().stream()
                .flatMap(List::stream)
                .toList();
    }

    @Test
    void proofsBringTheHandoversSinceTheLastOneThatWasMissed() {
        end(epochs.renew());
        List<Bytes> all = List.of(end(epochs.renew()), end(epochs.change(3)), end(epochs.renew()));
        assertThat(forProofs()).isEqualTo(all);

        epochs.renew();
        assertThat(forProofs()).as("missed the newest renewal").isEmpty();
        List<Bytes> later = List.of(end(epochs.change(4)), end(epochs.renew()));
        assertThat(forProofs()).isEqualTo(later);

        epochs.change(5);
        assertThat(forProofs()).as("missed the change after a renewal").isEmpty();
    }

    /** Else two replicas that are both behind would tell each other the same for ever. */
    @Test
    void aHandoverIsNotAnswered() {
        Bytes first = end(epochs.renew());

        assertThat(handovers.endOf(first).map(Handovers.Ended::frame)).isEmpty();
        assertThat(handovers.endOf(Bytes.wrap(new byte[9])).map(Handovers.Ended::frame))
                .isEmpty();
    }
}
