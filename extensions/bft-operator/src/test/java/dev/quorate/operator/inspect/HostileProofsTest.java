package dev.quorate.operator.inspect;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.Protocol;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Statement;
import dev.quorate.core.proof.KeyChange;
import dev.quorate.core.proof.ReceiptContent;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.core.runtime.ClientView;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.EntryProof;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.Span;
import dev.quorate.objects.codec.Codec;
import dev.quorate.operator.Depot;
import dev.quorate.operator.cli.OneLineErrors;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Proofs that a replica has padded, or that another kind of service has answered. */
class HostileProofsTest {
    private static final Depot.Place PLACE = new Depot.Place(Depot.Hall.EAST, 7);

    private final PlayedCluster cluster = new PlayedCluster(Depot::service, Protocol.PBFT, 4, 7);

    @TempDir
    private Path dir;

    private String checkProof(byte[] proof) throws IOException {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        int ended = OneLineErrors.in(new CommandLine(new CheckProofCommand()))
                .setOut(out)
                .setErr(out)
                .execute(
                        cluster.save(dir).configFile().toString(),
                        Files.write(dir.resolve("proof"), proof).toString());
        return ended + " " + text;
    }

    /** After epoch 0, a client adds every key change that any replica offers, without verifying it. */
    private BftClient offering(KeyChange change) {
        return new ClientView(cluster) {
            @Override
            public CompletableFuture<byte[]> invoke(byte[] call) {
                return cluster.invoke(call);
            }

            @Override
            public CompletableFuture<byte[]> read(byte[] call) {
                return cluster.read(call);
            }

            @Override
            public CompletableFuture<Receipt> readWithReceipt(byte[] call) {
                try {
                    ReceiptContent sound = ReceiptContent.decode(
                            cluster.readWithReceipt(call).join().encode());
                    return CompletableFuture.completedFuture(Receipt.ofOwnCall(new ReceiptContent(
                                    sound.clusterId(),
                                    sound.epoch(),
                                    sound.call(),
                                    sound.statement(),
                                    sound.signatures(),
                                    List.of(change))
                            .encode()));
                } catch (InvalidProofException e) {
                    throw new AssertionError(e);
                }
            }
        };
    }

    @Test
    void aProofHoldsNothingThatOneReplicaOffersAsAKeyChange() throws Exception {
        ObjectClient.of(Depot.class, cluster).store(PLACE, new Depot.Crate("tin", 500));
        cluster.enter(ClusterChange.of(cluster.cluster()).next());
        KeyChange padding = new KeyChange(1, Bytes.wrap("other passengers".getBytes(ISO_8859_1)), List.of());

        byte[] proof =
                Depot.CRATES.prove(offering(padding), Span.key(PLACE)).join().encode();

        assertThat(checkProof(proof)).startsWith("0 ").doesNotContain("passengers");
        assertThat(new String(proof, ISO_8859_1).contains("passengers")).isFalse();
    }

    @Test
    void aZeroByteFromAnotherKindOfServiceProvesNoEmptyRange() throws Exception {
        ObjectClient.of(Depot.class, cluster).store(PLACE, new Depot.Crate("tin", 500));
        EntryProof real = Depot.CRATES.prove(cluster, Span.key(PLACE)).join();
        ReceiptContent content =
                ReceiptContent.decode(real.receipt().orElseThrow().encode());
        byte[] call = Codec.bytesOf(out -> {
            out.writeRawBytes("QORTPAGE".getBytes(ISO_8859_1));
            out.writeByteArrayNoTag("a".getBytes(ISO_8859_1));
            out.writeByteArrayNoTag("z".getBytes(ISO_8859_1));
            out.writeByteArrayNoTag(new byte[0]);
            out.writeUInt32NoTag(100);
        });
        Receipt ofStatusZero = cluster.sign(
                0,
                cluster.cluster().replicas(),
                Statement.decode(content.statement()).origin(),
                Bytes.wrap(call),
                Result.ok(Bytes.wrap(new byte[1])),
                List.of());

        assertThat(checkProof(ofStatusZero.encode().toArray())).startsWith("2 ");
    }
}
