package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.TICK;
import static dev.quorate.core.pbft.Steps.batch;
import static dev.quorate.core.pbft.Steps.prePrepare;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.RecordingSigner;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.*;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.smr.*;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.*;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.*;
import java.time.Duration;
import java.util.*;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A backup with an external key. */
class SharedVotesTest {
    private static final ConfigAndKeys KEYS = ConfigAndKeys.of(Protocol.PBFT, 4, 4, Limits.defaults());

    private final RecordingSigner signer = new RecordingSigner(KEYS.replica(2));

    private Steps inARoundWithProposals(ConfigAndKeys keys, int proposals) {
        Steps backup = Steps.signingWith(2, keys, signer).gathering();
        for (int at = 1; at <= proposals; at++) {
            backup.after(prePrepare(0, at, batch(backup.request(0, at, "x"))));
        }
        return backup;
    }

    private static List<Validation> validate(List<Effect.Broadcast> votes, ConfigAndKeys keys) {
        MessageValidator validator = new MessageValidator(keys.config(), new PbftRules(keys.config()));
        return votes.stream()
                .map(vote -> validator.validate(vote.message().frame(), new Peer.OfReplica(new ReplicaId(2))))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"6, 100", "7, 2"})
    void theVotesOfARoundShareSignaturesFromLevel7On(int level, int signatures) {
        inARoundWithProposals(KEYS.atLevel(level), 100).drained();

        assertThat(signer.lengths()).hasSize(signatures);
    }

    @Test
    void eachVoteVerifiesAloneButOnlyWhereTheSizesAllowForItsPath() {
        List<Effect.Broadcast> votes =
                inARoundWithProposals(KEYS, 64).drained().step().of(Effect.Broadcast.class);

        assertThat(validate(votes, KEYS)).hasSize(64).hasOnlyElementsOfType(Validation.Accepted.class);
        assertThat(validate(votes, KEYS.atLevel(6))).hasOnlyElementsOfType(Validation.Rejected.class);
        assertThat(validate(votes, KEYS.with(Limit.VOTES_PER_SIGNATURE, 32)))
                .hasOnlyElementsOfType(Validation.Rejected.class);
    }

    @Test
    void aVoteIsNotCastAfterTheViewChangeThatOmitsIt() {
        Steps backup = inARoundWithProposals(KEYS, 3);
        for (int from : new int[] {0, 1, 3}) {
            backup.after(new ReqViewChange(new ReplicaId(from), new View(1)));
        }

        assertThat(backup.drained().sent(Prepare.class)).isEmpty();
        assertThat(backup.status().view()).isEqualTo(new View(1));
    }

    @ParameterizedTest
    @CsvSource({"125, 20", "30000, 50"})
    void theViewTimeoutAllowsForEightOfItsOwnSignaturesUpToAPoint(long millis, int ticks) {
        Steps backup = Steps.signingWith(2, KEYS, signer);
        backup.on(new Event.SignerTimed(Duration.ofMillis(millis)))
                .on(backup.request(0, 1, "x"))
                .whatever();

        assertThat(backup.afterTicks(ticks - 5).on(TICK).sent(ReqViewChange.class))
                .isEmpty();
        assertThat(backup.afterTicks(4).on(TICK).sent(ReqViewChange.class)).isNotEmpty();
    }

    private Sealer external(int id) {
        return new Sealer(KEYS.config(), id, new RecordingSigner(KEYS.replica(id)), Optional.empty());
    }

    @Test
    void aNewViewMayQuoteOneVoteWithSeveralSignatures() {
        Steps any = Steps.backup(2);
        List<Signed<ViewChange>> left = new ArrayList<>();
        List<PrePrepare> again = new ArrayList<>();
        for (int from = 1; from <= 3; from++) {
            int count = new int[] {0, 64, 1, 5}[from];
            List<Batch> batches = new ArrayList<>();
            for (int at = 1; at <= count; at++) {
                batches.add(batch(any.request(0, at, "x")));
            }
            List<PrePrepare> proposals = new ArrayList<>();
            List<Prepare> one = new ArrayList<>();
            List<Prepare> two = new ArrayList<>();
            for (int at = 1; at <= count; at++) {
                Batch batch = batches.get(at - 1);
                proposals.add(
                        new PrePrepare(new ReplicaId(0), View.ZERO, Steps.seq(at), batch.digest(), Optional.empty()));
                one.add(Steps.prepare(1, 0, at, batch));
                two.add(Steps.prepare(2, 0, at, batch));
                if (from == 1) {
                    again.add(new PrePrepare(
                            new ReplicaId(1), new View(1), Steps.seq(at), batch.digest(), Optional.empty()));
                }
            }
            List<Verified<PrePrepare>> p = external(0).sealVotes(proposals);
            List<Verified<Prepare>> a = external(1).sealVotes(one);
            List<Verified<Prepare>> b = external(2).sealVotes(two);
            List<PreparedCertificate> prepared = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                prepared.add(new PreparedCertificate(
                        p.get(i).signed(), List.of(a.get(i).signed(), b.get(i).signed())));
            }
            left.add(external(from)
                    .seal(new ViewChange(new ReplicaId(from), new View(1), StableCertificate.INITIAL, prepared))
                    .signed());
        }
        NewView begun = new NewView(
                new ReplicaId(1),
                new View(1),
                left,
                external(1).sealVotes(again).stream().map(Verified::signed).toList());

        assertThat(new MessageValidator(KEYS.config(), new PbftRules(KEYS.config()))
                        .validate(external(1).seal(begun).frame(), new Peer.OfReplica(new ReplicaId(1))))
                .isInstanceOf(Validation.Accepted.class);
    }

    @Test
    void aRestartSignsItsVotesDifferentlyWithoutAConflict() {
        Steps backup = Steps.signingWith(2, KEYS, signer);
        Batch a = batch(backup.request(0, 1, "x"));
        Batch b = batch(backup.request(0, 2, "x"));
        backup.recovers(prePrepare(0, 1, a), Steps.prepare(2, 0, 1, a), Steps.prepare(1, 0, 1, a), prePrepare(0, 2, b))
                .whatever()
                .drained()
                .nothingElse()
                .afterTicks(2);
        assertThat(signer.lengths()).hasSize(1);
        assertThat(backup.on(Steps.status(3, 0, 0)).sent(Prepare.class)).hasSize(2);

        // A peer passes on the vote with its earlier signature.
        backup.on(Steps.prepare(2, 0, 2, b)).rejects(RejectionReason.DUPLICATE).nothingElse();
    }
}
