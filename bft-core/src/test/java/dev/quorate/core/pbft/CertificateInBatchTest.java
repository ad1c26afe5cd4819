package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** PBFT orders no STABLE. Its faulty primary proposes a genuine one at position 5, and then falls silent. */
class CertificateInBatchTest extends FourReplicas {
    private static final List<Integer> BACKUPS = List.of(1, 2, 3);

    @Test
    void backupsDoNotVoteForItAndReplaceThePrimary() {
        Verified<PrePrepare> proposal = proposal(batchWithCertificate());
        cluster.takeSent();

        BACKUPS.forEach(backup -> cluster.deliver(backup, proposal));

        assertThat(cluster.takeSent()).noneMatch(sent -> sent.endsWith(" PREPARE"));
        cluster.run();
        assertThat(cluster.status(1).view()).isEqualTo(new View(1));
        assertThatClusterServes();
    }

    /**
     * Backups of an earlier release voted for it. If it prepared, the next view has to propose it again.
     *
     * @param lost the type of the messages that did not arrive before all replicas stopped
     * @param firstVoter the backups below this one never saw the batch, and have to fetch it
     */
    @ParameterizedTest
    @CsvSource({"PREPARE, 1, false", "COMMIT, 1, true", "COMMIT, 2, true", "STATUS, 1, true"})
    void storesThatHoldItOpenAndTheClusterServes(MessageType lost, int firstVoter, boolean prepared) {
        Batch batch = batchWithCertificate();
        Batch believed = new Batch(Optional.empty(), List.of(), batch.values(), batch.encoded(), batch.digest());
        cluster.lose((from, to, message) -> message.type() == lost);
        for (int backup = firstVoter; backup < 4; backup++) {
            cluster.deliverUnchecked(backup, proposal(believed));
        }
        cluster.run();

        cluster.lose((from, to, message) -> message.type() == MessageType.STATUS);
        BACKUPS.forEach(cluster::restart);
        BACKUPS.forEach(backup -> cluster.deliverDisconnect(backup, 0));
        cluster.run();
        cluster.lose((from, to, message) -> false);

        assertThatClusterServes();
        if (prepared) {
            assertThat(cluster.notices(Notice.Committed.class))
                    .filteredOn(committed -> committed.view().equals(new View(1)))
                    .anyMatch(committed -> committed.digest().equals(batch.digest()));
        }
    }

    private void assertThatClusterServes() {
        cluster.request(1, "later", 1, 2, 3);
        cluster.tick(50);
        BACKUPS.forEach(backup -> assertThat(cluster.executed(backup)).endsWith("later"));
    }

    private Batch batchWithCertificate() {
        Map<Integer, Signed<Checkpoint>> votes = new TreeMap<>();
        cluster.listen((from, message) -> {
            if (message instanceof Checkpoint vote && from > 0) {
                votes.put(from, keys.replicaSealer(from).seal(vote).signed());
            }
        });
        execute(4);
        cluster.cutOff(0);
        Stable stable = new Stable(new ReplicaId(0), new StableCertificate(List.copyOf(votes.values())));
        return Batches.of(keys.replicaSealer(0).seal(stable));
    }

    private Verified<PrePrepare> proposal(Batch batch) {
        return keys.replicaSealer(0).seal(Steps.prePrepare(0, 5, batch));
    }
}
