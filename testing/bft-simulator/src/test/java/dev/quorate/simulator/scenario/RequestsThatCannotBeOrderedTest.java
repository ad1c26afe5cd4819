package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.message.Request;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Faulty clients send request 2 of a session without request 1, once, and are never heard again. All replicas are correct. */
class RequestsThatCannotBeOrderedTest {
    private static final int MEGA = 1_000_000;

    @Test
    @DisplayName("L3 they do not keep out a correct client's request that is larger than each of theirs")
    @Tag("long")
    void l3TheyDoNotKeepOutOtherClients() {
        int faulty = 68;
        Scenario cluster = start(faulty);
        for (int client = 1; client <= faulty; client++) {
            ScriptedClient liar = cluster.client(client);
            liar.send(liar.sign(2, "x".repeat(MEGA)), 0, 1, 2, 3);
            cluster.runFor(Duration.ofMillis(2));
        }

        ScriptedClient correct = cluster.client(0);
        correct.invoke("put x 1");
        cluster.runUntil(correct::isIdle, Duration.ofSeconds(5));
        correct.invoke("put x 2 " + "y".repeat(MEGA + 20_000));
        correct.invoke("put x 3");
        cluster.runFor(Duration.ofSeconds(20));

        assertThat(correct.results().values())
                .as("results after 20 s, in %s", cluster.status(1).view())
                .containsExactly("ok", "ok", "ok");
    }

    @Test
    @DisplayName("L3 backups do not send them to the primary for ever")
    void l3TheyAreNotForwardedAgain() {
        Scenario cluster = start(1);
        ScriptedClient liar = cluster.client(1);
        for (int session = 1; session <= 16; session++) {
            liar.send(liar.sign(session, 2, "x".repeat(MEGA)), 0, 1, 2, 3);
        }
        Valve forwarded = cluster.lose(Flow.of(Request.class).amongReplicas());
        cluster.runFor(Duration.ofSeconds(20));
        int before = forwarded.stopped();

        cluster.runFor(Duration.ofSeconds(10));

        assertThat(forwarded.stopped() - before)
                .as("requests of 1 MB that were forwarded from second 20 to second 30")
                .isZero();
    }

    private static Scenario start(int faulty) {
        return Scenario.pbft(4)
                .clients(1 + faulty)
                .faultyClients(IntStream.rangeClosed(1, faulty).toArray())
                .limit(Limit.CLIENT_TIMEOUT, 3_600_000)
                .start();
    }
}
