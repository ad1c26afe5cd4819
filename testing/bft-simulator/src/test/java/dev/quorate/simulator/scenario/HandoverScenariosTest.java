package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.SignedChange;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.node.Ending;
import dev.quorate.usig.UsigIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The HANDOVER that a replica makes itself has to be one that it would accept from another. */
final class HandoverScenariosTest {
    private static final Duration SOON = Duration.ofSeconds(5);

    /** A faulty backup ends the epoch, and is quick with a STABLE for its end. With MinBFT, that may have a signature too many. */
    @ParameterizedTest(name = "{0} signatures")
    @ValueSource(ints = {2, 3})
    @Tag("long")
    void p12ClientsLearnOfTheNextEpochWhoeverSignedTheLastCheckpoint(int signatures) {
        Scenario scenario = Scenario.minbft(3)
                .played(2)
                .limit(Limit.CLIENT_TIMEOUT, 3_600_000)
                .start();
        PlayedReplica faulty = scenario.played(2);
        ScriptedClient client = scenario.client(0);
        client.invoke("put a 1");
        scenario.runUntil(client::isIdle, SOON);

        Valve late = scenario.hold(Flow.of(Checkpoint.class).from(0, 1).to(0, 1));
        UsigIdentity usig = scenario.renewUsig(2);
        faulty.broadcast(faulty.seal(
                new Rejoin(faulty.id(), usig.epoch(), 0, Bytes.wrap(new byte[Rejoin.NONCE_BYTES]), usig.encode())));
        scenario.runUntil(() -> faulty.received(Checkpoint.class).size() >= 2, SOON);
        List<Signed<Checkpoint>> all = new ArrayList<>(faulty.received(Checkpoint.class).stream()
                .map(Verified::signed)
                .sorted(Comparator.comparing(signed -> signed.message().replica()))
                .toList());
        Checkpoint last = all.get(0).message();
        all.add(faulty.seal(new Checkpoint(faulty.id(), last.sequenceNumber(), last.root(), List.of(), last.next()))
                .signed());
        faulty.broadcast(faulty.seal(new Stable(faulty.id(), new StableCertificate(all.subList(0, signatures)))));
        scenario.runFor(Duration.ofMillis(1));
        late.open();

        client.invoke("put a 2");
        scenario.runFor(Duration.ofMinutes(10));

        assertThat(scenario.config(0).epoch().renewals()).isEqualTo(1);
        assertThat(client.results())
                .as("after ten minutes, with the client in %s", client.config().epoch())
                .hasSize(2);
    }

    /**
     * Nobody lies. A replica has lost its disk, executes its own REJOIN, misses a change that is ordered after it, and gets the
     * last state of the epoch from a peer that has not heard yet that it is stable.
     */
    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void r5AReplicaThatFetchesTheLastStateGoesOnWithTheConfigurationOfTheOthers(Protocol protocol) {
        int n = protocol == Protocol.PBFT ? 4 : 3;
        int lagging = n - 1;
        Scenario scenario = (protocol == Protocol.PBFT ? Scenario.pbft(n) : Scenario.minbft(n)).start();
        ScriptedClient client = scenario.client(0);
        client.invoke("put a 1");
        scenario.runUntil(client::isIdle, SOON);

        Valve afterRejoin = scenario.hold(Flow.all().where(message -> positionOf(message) > 2));
        scenario.replica(lagging).crash(Ending.POWER_LOST);
        scenario.replica(lagging).restart(false);
        scenario.runUntil(() -> scenario.status(lagging).executed().value() == 2, SOON);
        Valve missed = scenario.lose(
                Flow.all().to(lagging).where(message -> positionOf(message) > 2 || message instanceof Committed));
        Valve news = scenario.hold(Flow.of(Handover.class).to(1, lagging));
        Valve proofs =
                scenario.hold(Flow.all().to(1).where(said -> said instanceof Checkpoint || said instanceof Stable));
        ClusterConfig before = scenario.config(0);
        List<Identity> signers =
                IntStream.range(0, n).mapToObj(scenario::identity).toList();
        client.change(SignedChange.of(
                before, ClusterChange.of(before).limit(Limit.PIPELINE_DEPTH, 3).next(), signers));
        scenario.runFor(Duration.ofMillis(5));
        afterRejoin.open();
        scenario.runFor(Duration.ofSeconds(3));
        List.of(missed, news, proofs).forEach(Valve::open);
        scenario.runFor(Duration.ofMinutes(1));

        assertThat(scenario.config(0).epoch().number()).isEqualTo(1);
        assertThat(scenario.config(lagging)).isEqualTo(scenario.config(0));
    }

    /** Of a proposal; 0 for other messages. */
    private static long positionOf(Message message) {
        if (message instanceof PrePrepare proposal) {
            return proposal.sequenceNumber().value();
        }
        return message instanceof MinPrepare proposal
                ? proposal.sequenceNumber().value()
                : 0;
    }
}
