package dev.quorate.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestCluster;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.View;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.minbft.MinBftRules;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Pasts;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.KnownCounter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a replica's trusted counter has certified takes up its places in every epoch, so it may not be lost. */
class PastRecordsTest {
    private static final ReplicaId SELF = new ReplicaId(1);

    private final TestCluster first = TestCluster.of(Protocol.MINBFT, 3, 1, Limits.defaults());
    private final EndedEpochs epochs = new EndedEpochs(first);
    private final Sealer own = first.replicaSealer(1);
    private final List<Verified<MinViewChange>> said = List.of(leave(own, 1, 1), leave(own, 1, 2), leave(own, 1, 3));

    @TempDir
    private Path directory;

    private static Verified<MinViewChange> leave(Sealer sealer, int replica, int view) {
        return sealer.seal(new MinViewChange(new ReplicaId(replica), new View(view)));
    }

    private ReplicaMemory start() throws StoreException {
        return ReplicaMemory.open(FileStore.in(directory), first.config(), SELF, true);
    }

    private static void persist(ReplicaMemory memory, List<Verified<MinViewChange>> records) throws StoreException {
        memory.persist(records.stream()
                .map(record -> new Effect.Persist(new SequenceNumber(500), record.frame()))
                .toList());
    }

    private static void end(ReplicaMemory memory, Verified<Handover> how, List<Verified<? extends Message>> past)
            throws StoreException {
        memory.endEpoch(new Effect.EndEpoch(how, new Event.Recovered(new TreeMap<>(), past, false, true)));
    }

    private List<Verified<? extends Message>> pasts() {
        List<Verified<? extends Message>> all = new ArrayList<>();
        said.forEach(
                one -> all.add(Pasts.of(one, SELF, epochs.now().config().epoch().code())));
        return all;
    }

    /** With the validator of the epoch in which the replica is. */
    private static List<Verified<? extends Message>> recover(ReplicaMemory memory, List<Bytes> ownTail)
            throws StoreException {
        return memory.recover(validator(memory), ownTail).records();
    }

    private static MessageValidator validator(ReplicaMemory memory) {
        ClusterConfig config = memory.membership().config();
        return new MessageValidator(config, new MinBftRules(config), TestUsigs.VERIFIER);
    }

    /** The others have ended the epoch without it. Its counter would otherwise certify 1 to 3 again. */
    @Test
    void aReplicaThatStartsWithANewerFileKnowsItsCounter() throws StoreException {
        Sealer other = first.replicaSealer(2);
        try (ReplicaMemory memory = start()) {
            persist(memory, said);
            persist(memory, List.of(leave(other, 2, 1), leave(other, 2, 2), leave(other, 2, 3), leave(other, 2, 4)));
        }
        epochs.change(3);
        try (ReplicaMemory memory =
                ReplicaMemory.open(FileStore.in(directory), epochs.now().config(), SELF, false)) {
            assertThat(memory.knownCounter(validator(memory))).contains(new KnownCounter(0, 3));
        }
    }

    @Test
    void whatWasTakenAlongIsThereAfterARestart() throws StoreException {
        Verified<Handover> renewal = epochs.renew();
        try (ReplicaMemory memory = start()) {
            end(memory, renewal, pasts());
        }
        try (ReplicaMemory memory = start()) {
            assertThat(memory.knownCounter(validator(memory))).contains(new KnownCounter(0, 3));
            assertThat(recover(memory, List.of())).isEqualTo(pasts());
        }
    }

    /** The records of a group are durable one after the other. */
    @Test
    void soItIsIfTheReplicaStoppedBeforeItWasWrittenAnew() throws StoreException {
        Verified<Handover> renewal = epochs.renew();
        try (ReplicaMemory memory = start()) {
            persist(memory, said);
            persist(memory, List.of(leave(first.replicaSealer(2), 2, 1)));
            end(memory, renewal, List.of());
        }
        try (ReplicaMemory memory = start()) {
            assertThat(memory.knownCounter(validator(memory))).contains(new KnownCounter(0, 3));
            assertThat(recover(memory, List.of()))
                    .as("its own only: the others have theirs")
                    .isEqualTo(pasts());
        }
    }

    @Test
    void whatOnlyTheCounterKnowsIsOfThePastToo() throws StoreException {
        Verified<Handover> renewal = epochs.renew();
        try (ReplicaMemory memory = start()) {
            persist(memory, said.subList(0, 2));
            end(memory, renewal, List.of());
        }
        List<Bytes> tail = said.stream().map(Verified::frame).toList();
        for (int restart = 0; restart < 2; restart++) {
            try (ReplicaMemory memory = start()) {
                assertThat(recover(memory, tail)).isEqualTo(pasts());
            }
        }
    }

    /** Each epoch quotes what was said, not what the epoch before made of it. */
    @Test
    void itStaysTheSameThroughSeveralEpochs() throws StoreException {
        Verified<Handover> renewal = epochs.renew();
        List<Verified<? extends Message>> once = pasts();
        Verified<Handover> another = epochs.renew();
        try (ReplicaMemory memory = start()) {
            end(memory, renewal, once);
            end(memory, another, List.of());
        }
        try (ReplicaMemory memory = start()) {
            List<Verified<? extends Message>> records = recover(memory, List.of());
            assertThat(records).isEqualTo(pasts());
            assertThat(records.stream().map(Verified::message))
                    .allSatisfy(past -> assertThat(past).isInstanceOf(MinPast.class));
        }
    }
}
