package dev.quorate.core.smr.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestOperations;
import dev.quorate.core.message.Origin;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Statement;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

/** A client that repeats its request needs the kept statement. */
class KeptStatementTest {
    @Test
    void theSmallestRoomKeepsTheStatementOfTheLargestResult() {
        int largest = Limit.MAX_RESULT_BYTES.defaultValue();
        Limits limits = Limits.defaults().with(Limit.KEPT_RESULT_BYTES, largest + Limits.RESULT_OVERHEAD);
        KeptResults kept = new KeptResults(
                ConfigAndKeys.of(Protocol.PBFT, 4, 1, limits).config().limits());
        RequestId id = new RequestId(new ClientId(0), 1, 1);
        Origin origin = Origin.of(TestOperations.of(id.client(), new SequenceNumber(1), Bytes.EMPTY));
        kept.add(
                id,
                new Statement(origin, id.client(), Digest.sha256(), Result.ok(Bytes.wrap(new byte[largest])))
                        .toResult(),
                0);
        assertThat(kept.find(id)).isNotNull();
    }

    @Test
    void anInstalledStateKeepsTheSameResults() throws Exception {
        int largest = Limit.MAX_RESULT_BYTES.defaultValue();
        Limits limits = Limits.defaults().with(Limit.KEPT_RESULT_BYTES, largest + Limits.RESULT_OVERHEAD);
        KeptResults running = new KeptResults(limits);
        int left = limits.get(Limit.KEPT_RESULT_BYTES);
        for (int session = 1; left > 10_000; session++, left -= 8_000) {
            running.add(
                    new RequestId(new ClientId(1), session, 1),
                    Result.ok(Bytes.wrap(new byte[8_000 - Limits.RESULT_OVERHEAD])),
                    0);
        }
        running.add(
                new RequestId(new ClientId(0), 1, 1),
                new Result(Result.Outcome.STATED, Bytes.wrap(new byte[left + 1 - Limits.RESULT_OVERHEAD])),
                0);

        KeptResults installed = new KeptResults(limits);
        installed.decode(
                new DataInputStream(new ByteArrayInputStream(encoded(running))), InputStream.nullInputStream());

        assertThat(encoded(installed).length).isEqualTo(encoded(running).length);
    }

    private static byte[] encoded(KeptResults results) throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(results.freeze().size());
        for (KeptResults.OfClient client : results.freeze()) {
            client.encode(out);
        }
        return bytes.toByteArray();
    }
}
