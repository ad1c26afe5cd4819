package dev.quorate.simulator.byzantine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Results;
import dev.quorate.crypto.Digest;
import org.junit.jupiter.api.Test;

final class MutationsTest {
    /** Correct replicas only store RESULTS, but a liar may improvise one and then forge its sender. */
    @Test
    void improvisedResultsCanBeForged() {
        Results own = new Results(new ReplicaId(0), new SequenceNumber(1), Digest.sha256());

        assertThat(Mutations.rename(own, new ReplicaId(2)))
                .isEqualTo(new Results(new ReplicaId(2), own.sequenceNumber(), own.digest()));
    }
}
