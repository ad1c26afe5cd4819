package dev.quorate.core.smr.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.pbft.LoopbackCluster;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a replica says to a request that was executed before, whoever shows it. */
class RepliesTest {
    @ParameterizedTest
    @EnumSource(Protocol.class)
    @DisplayName("L1 a request that is shown many times is answered once more in each status interval")
    void l1AnsweredAgainOnceInAnInterval(Protocol protocol) {
        LoopbackCluster cluster = executed(protocol, "a", "b");
        for (int i = 0; i < 100; i++) {
            cluster.requestAgain(0, "a", 1);
            cluster.requestAgain(1, "b", 1);
        }
        assertThat(cluster.replies()).containsExactly("1:a", "1:b");
        cluster.tick(1);
        cluster.requestAgain(0, "a", 1);
        assertThat(cluster.replies()).containsExactly("1:a", "1:b", "1:a");
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @DisplayName("an answer without a value needs no budget")
    void withoutAValue(Protocol protocol) {
        LoopbackCluster cluster = executed(protocol, "");
        for (int i = 0; i < 3; i++) {
            cluster.requestAgain(0, "", 1);
        }
        assertThat(cluster.replies()).isEqualTo(Collections.nCopies(3, "1:"));
    }

    /** Clients 0, 1 and so on have had these executed, and got their replies. */
    private static LoopbackCluster executed(Protocol protocol, String... operations) {
        LoopbackCluster cluster =
                new LoopbackCluster(ConfigAndKeys.of(protocol, 4, operations.length, Limits.defaults()));
        for (int client = 0; client < operations.length; client++) {
            cluster.request(client, operations[client], 0);
            cluster.run();
        }
        cluster.replies().clear();
        return cluster;
    }

    @Test
    void aForwardedRequestGetsNoLargeResultAndLeavesTheClientsBudget() {
        ConfigAndKeys keys = ConfigAndKeys.of(Protocol.PBFT, 4, 1, Limits.defaults());
        LoopbackCluster cluster = new LoopbackCluster(keys);
        String large = "a".repeat(2000);
        cluster.request(0, large, 0);
        cluster.run();
        cluster.replies().clear();
        Verified<Request> request = keys.clientSealer(0)
                .seal(new Request(
                        new RequestId(new ClientId(0), 1, 1), Bytes.wrap(large.getBytes(StandardCharsets.US_ASCII))));
        cluster.forward(1, 0, request);
        assertThat(cluster.replies()).isEmpty();
        cluster.requestAgain(0, large, 0);
        assertThat(cluster.replies()).containsExactly("0:" + large);
    }

    @Test
    void forwardedRequestsDrawOneReplyForEachClientInAnInterval() {
        ConfigAndKeys keys = ConfigAndKeys.of(Protocol.PBFT, 4, 1, Limits.defaults());
        LoopbackCluster cluster = new LoopbackCluster(keys);
        cluster.request(0, "", 0);
        cluster.run();
        cluster.replies().clear();
        Verified<Request> request =
                keys.clientSealer(0).seal(new Request(new RequestId(new ClientId(0), 1, 1), Bytes.EMPTY));
        for (int i = 0; i < 100; i++) {
            cluster.forward(1, 0, request);
        }
        assertThat(cluster.replies()).hasSize(1);

        cluster.requestAgain(0, "", 0);
        assertThat(cluster.replies()).as("the client's own repeat").hasSize(2);
        cluster.tick(1);
        cluster.forward(1, 0, request);
        assertThat(cluster.replies()).hasSize(3);
    }

    @Test
    void sessionsThatShareAReplicaSpreadOutInTheNextRound() {
        assertThat(chosen(1)).containsOnly(1);
        assertThat(chosen(5)).containsOnly(0, 1, 2, 3);
    }

    /** For a request of 32 sessions, whose ids come from a clock that counts milliseconds. */
    private static List<Integer> chosen(long number) {
        ClusterConfig config = ConfigAndKeys.pbft(4).config();
        return LongStream.rangeClosed(1, 32)
                .mapToObj(millis -> Reply.chosen(new RequestId(new ClientId(0), 1_000 * millis, number), config)
                        .value())
                .toList();
    }
}
