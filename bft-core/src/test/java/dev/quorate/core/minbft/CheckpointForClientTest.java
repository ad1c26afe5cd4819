package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.View;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A client asks an idle cluster for a checkpoint, at position 2. K = 4. */
final class CheckpointForClientTest {
    private final Cluster cluster = new Cluster(new MinBftParts(), 3, List.of(0, 1, 2));

    private void ask() {
        Request request = new Request(new RequestId(new ClientId(0), 1, 2), Bytes.EMPTY, Request.Kind.CHECKPOINT);
        Verified<Request> sealed = cluster.keys.request(cluster.first, request);
        cluster.machines().forEach(machine -> machine.handle(new Event.Received(sealed)));
        cluster.run();
    }

    private ProtocolStatus backup() {
        return cluster.machine(2).status();
    }

    @Test
    void thePrimaryAdvancesToTheRequestedCheckpoint() {
        cluster.execute(1);

        ask();

        assertThat(backup().stable().value()).isEqualTo(4);
    }

    @Test
    void aPrimaryThatDoesNotFillIsReplacedByOneThatDoes() {
        cluster.execute(1);
        cluster.lose((from, to, type) ->
                from == 0 && cluster.machine(to).status().ordered().value() >= 2);
        ask();
        cluster.tick(5);
        assertThat(backup().executed().value()).isEqualTo(2);
        assertThat(backup().view()).isEqualTo(View.ZERO);

        cluster.tick(15);

        assertThat(backup().view()).isEqualTo(new View(1));
        assertThat(backup().stable().value()).isEqualTo(4);
    }
}
