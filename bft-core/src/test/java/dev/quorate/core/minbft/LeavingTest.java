package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.TestUsigs;
import dev.quorate.core.Unsigned;
import dev.quorate.core.View;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.execution.PositionLog;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What replica 1 sends on its way to a view, given what its streams show. */
final class LeavingTest extends StreamParts {
    private final PositionLog<Slot> log = new PositionLog<>(parts.window, parts.execution, Slot::new);
    private final ViewChangeHandler viewChanges = new ViewChangeHandler(parts, rules, log);

    LeavingTest() {
        viewChanges.connect(streams, null, null);
    }

    private boolean sendsFor(long view) {
        return !step(() -> viewChanges.leftFor(new View(view))).effects().isEmpty();
    }

    @Test
    void c5AViewChangeThatStillWaitsInItsStreamCounts() {
        streams.recover(leave(1, 2));

        assertThat(List.of(sendsFor(1), sendsFor(2), sendsFor(3))).containsExactly(false, false, true);
    }

    @Test
    void c5AViewChangeBeforeTheStartOfItsStreamCounts() {
        streams.own().sender.resume(leave(1, 2).message(), 1);

        assertThat(List.of(sendsFor(2), sendsFor(3))).containsExactly(false, true);
    }

    @Test
    void aViewChangeThatWaitsForItsUiCounts() {
        TestUsigs.Counter usig = TestUsigs.of(1).durable();
        parts = new ReplicaParts(keys.config(), SELF, keys.replicaSealer(1, usig), rules, view -> {});
        Streams slow = new Streams(parts, rules, viewChanges::ofVotes, null);
        viewChanges.connect(slow, null, null);

        viewChanges.leftFor(new View(2));
        viewChanges.leftFor(new View(2));
        slow.certifier().certifyNext(at -> false);
        Digest asked = parts.sealer.toCertify(new MinViewChange(SELF, new View(2)));
        slow.certifier().onCertified(new Event.Certified(usig.createUi(asked), Duration.ZERO));

        assertThat(slow.hasUnsent()).isFalse();
    }

    @Test
    void aReplicaEntersNoViewBeforeItsOwnStreamIsThere() {
        start();
        parts.synchronizer.resume(new View(2), false);
        viewChanges.recall(
                List.of(next(new MinBegin(SELF, new Beginning(new View(2), seq(0), List.of()), List.of()))),
                StoreGaps.NONE);

        assertThat(step(viewChanges::proceed).effects()).isEmpty();
    }

    @Test
    void anOlderStoreMayStandInForABeginningOnlyToJudgeVotes() {
        Beginning assumed = new Beginning(new View(2), seq(0), List.of());

        viewChanges.recall(List.of(), new StoreGaps() {
            @Override
            public Optional<Beginning> assumedBeginning(View view) {
                return Optional.of(assumed);
            }
        });

        assertThat(viewChanges.ofVotes(new View(2))).contains(assumed);
        assertThat(viewChanges.beginning(new View(2))).isEmpty();
    }

    @Test
    void x4APrimaryNamesItsOwnFullStreamButNoOtherOne() {
        start();
        parts.synchronizer.resume(new View(1), false);
        List.of(leave(0, 1), leave(2, 1)).forEach(streams::accept);
        viewChanges.leftFor(new View(1));
        Verified<MinPast> ignored = past(0);
        repeat(
                40_000,
                () -> List.of(0, 1).forEach(id -> streams.of(id(id)).capacity.addIgnored(ignored)));

        assertThat(step(viewChanges::proceed).sent(MinNewView.class).get(0).left())
                .containsExactly(SELF, id(2));
    }

    private boolean acceptsNewViewAfter(long low) {
        parts.synchronizer.resume(new View(2), false);
        viewChanges.leftFor(new View(2));
        streams.accept(leave(2, 2));
        streams.accept(next(new MinNewView(id(2), new View(2), seq(low), List.of(SELF, id(2)))));
        return !step(viewChanges::proceed).sent(MinAccept.class).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, false", "4, true"})
    void u5ANewViewThatDependsOnForgottenVotesIsNotAccepted(long low, boolean isAccepted) {
        stable(4);
        streams.startFrom(starts(4, History.from(1, 1, 1)), false);

        assertThat(acceptsNewViewAfter(low)).isEqualTo(isAccepted);
    }

    @Test
    void g2AReplicaThatHasDivergedAcceptsNoNewView() {
        start();
        parts.checkpoints.add(sealed(new Checkpoint(SELF, seq(4), Unsigned.OTHER)));
        stable(4);

        assertThat(acceptsNewViewAfter(4)).isFalse();
    }
}
