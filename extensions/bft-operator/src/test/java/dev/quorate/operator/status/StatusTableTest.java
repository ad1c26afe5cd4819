package dev.quorate.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Administrators;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SupportedVersions;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.SignatureScheme;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class StatusTableTest {
    private static final SequenceNumber ZERO = SequenceNumber.ZERO;

    private static ClusterConfig cluster() throws InvalidKeyException {
        SecureRandom random = new SecureRandom();
        SignatureScheme scheme = SignatureScheme.named(SignatureScheme.DEFAULT);
        List<ReplicaInfo> replicas = new ArrayList<>();
        for (int id = 0; id < 4; id++) {
            replicas.add(new ReplicaInfo(
                    new ReplicaId(id), "127.0.0.1", 7000 + id, scheme.publicKey(scheme.generate(random))));
        }
        return new ClusterConfig(
                ClusterConfig.newClusterId(random),
                Protocol.PBFT,
                SignatureScheme.DEFAULT,
                replicas,
                List.of(),
                Limits.defaults(),
                false,
                Optional.empty(),
                Administrators.NONE,
                Epoch.FIRST,
                Versions.FIRST);
    }

    private static ReplicaStatus accusing(int replica, int... accused) {
        return onJava(0, replica, accused);
    }

    private static ReplicaStatus onJava(int version, int replica, int... accused) {
        List<ReplicaId> faulty = new ArrayList<>();
        for (int id : accused) {
            faulty.add(new ReplicaId(id));
        }
        return new ReplicaStatus(
                new ReplicaId(replica),
                View.ZERO,
                new ReplicaId(0),
                ZERO,
                ZERO,
                ZERO,
                0,
                List.of(),
                0,
                0,
                0,
                Optional.empty(),
                Optional.empty(),
                faulty,
                false,
                Optional.empty(),
                0,
                SupportedVersions.FIRST,
                ReplicaHealth.READY,
                List.of(),
                Optional.empty(),
                ReplicaStatus.Details.NONE.withJavaVersion(version));
    }

    @Test
    void aLiarIsNamedIfMoreReplicasSayItThanMayLie() throws InvalidKeyException {
        Map<ReplicaId, ReplicaStatus> answers = new TreeMap<>();
        answers.put(new ReplicaId(0), accusing(0, 2));
        answers.put(new ReplicaId(1), accusing(1, 2));
        answers.put(new ReplicaId(2), accusing(2, 1));
        assertThat(StatusTable.lines(cluster(), answers))
                .endsWith(
                        "replica 2 calls replica 1 faulty, but too few replicas confirm that",
                        "replica 2 is faulty: it contradicted itself or a quorum, according to replica 0, replica 1");
    }

    @Test
    void differentVersionsOfJavaAreNamedIfCallsHaveABudget() throws InvalidKeyException {
        ClusterConfig withBudget = cluster().withVersions(Versions.newest(0));
        Map<ReplicaId, ReplicaStatus> answers = new TreeMap<>();
        answers.put(new ReplicaId(0), onJava(17, 0));
        answers.put(new ReplicaId(1), onJava(17, 1));
        answers.put(new ReplicaId(2), onJava(0, 2));
        assertThat(StatusTable.lines(withBudget, answers)).noneMatch(line -> line.contains("Java"));

        answers.put(new ReplicaId(3), onJava(25, 3));

        assertThat(StatusTable.lines(withBudget, answers))
                .anyMatch(line -> line.contains("(Java 17 at 0,1; Java 25 at 3)"));
        assertThat(StatusTable.lines(cluster(), answers)).noneMatch(line -> line.contains("Java"));
    }
}
