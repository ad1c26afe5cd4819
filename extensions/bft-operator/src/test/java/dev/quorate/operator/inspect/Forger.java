package dev.quorate.operator.inspect;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Origin;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Statement;
import dev.quorate.core.proof.KeyChange;
import dev.quorate.core.proof.ReceiptContent;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.PublicKey;
import dev.quorate.objects.journal.store.Chain;
import dev.quorate.objects.journal.store.EntryBytes;
import dev.quorate.objects.journal.store.JournalHead;
import dev.quorate.objects.journal.store.JournalRead;
import dev.quorate.objects.journal.store.StoredEntry;
import dev.quorate.operator.cli.JsonText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiFunction;

/** Has every retired key, f current ones, and a reader's access. Its files are named after their trick. */
final class Forger {
    /** An epoch and position to name, the keys to sign with, and the changes that lead to them. */
    record Claim(int epoch, long position, List<ReplicaInfo> signers, List<KeyChange> changes) {
        Claim at(long other) {
            return new Claim(epoch, other, signers, changes);
        }
    }

    private final PlayedCluster cluster;
    private final Path dir;
    private final List<PublicKey> safe;

    Forger(PlayedCluster cluster, Random random, Path dir) {
        this.cluster = cluster;
        this.dir = dir;
        List<ReplicaInfo> current = new ArrayList<>(cluster.cluster().replicas());
        Collections.shuffle(current, random);
        safe = current.stream()
                .skip(cluster.cluster().f())
                .map(ReplicaInfo::key)
                .toList();
    }

    /** Uses the stolen keys of an epoch, at its first position. */
    Claim in(int epoch) {
        ClusterConfig config = cluster.epochs.get(epoch);
        return new Claim(
                epoch,
                config.epoch().begin().value() + 1,
                config.replicas().stream()
                        .filter(replica -> !safe.contains(replica.key()))
                        .toList(),
                List.of());
    }

    /** Has the stolen keys of one epoch hand over to the forger's own, which then sign for the epoch {@code named}. */
    Claim usurping(int epoch, int named) {
        ClusterChange change = ClusterChange.of(cluster.epochs.get(named - 1));
        change.inForce().replicas().forEach(replica -> change.replicaKey(replica.id(), cluster.newKey()));
        ClusterConfig own = change.next();
        return new Claim(
                named,
                cluster.position() + 1,
                own.replicas(),
                List.of(cluster.handover(own, in(epoch).signers())));
    }

    Path history(Claim claim) throws IOException {
        Path history = Files.createTempDirectory(dir, "forged-history");
        for (KeyChange change : claim.changes()) {
            Files.write(
                    history.resolve("epoch-" + change.epoch() + ".handover"),
                    change.toFile().toArray());
        }
        return history;
    }

    Receipt sign(Claim claim, Bytes call, Bytes result) {
        Origin origin = new Origin(new SequenceNumber(claim.position()), 0, cluster.now(), 0, Optional.empty());
        return cluster.sign(claim.epoch(), claim.signers(), origin, call, Result.ok(result), claim.changes());
    }

    /** Copies of a receipt with one part changed, which keep its signatures. */
    static List<Bytes> alterations(Receipt receipt) throws InvalidProofException {
        ReceiptContent genuine = ReceiptContent.decode(receipt.encode());
        Statement stated = Statement.decode(genuine.statement());
        Bytes call = gilded(genuine.call());
        BiFunction<Bytes, Bytes, Bytes> copy = (sent, statement) -> new ReceiptContent(
                        genuine.clusterId(), genuine.epoch(), sent, statement, genuine.signatures(), List.of())
                .encode();
        List<Bytes> all = new ArrayList<>();
        all.add(copy.apply(
                call,
                new Statement(stated.origin(), stated.client(), Digest.sha256(call), stated.result())
                        .toResult()
                        .value()));
        // The last bytes of the position, index, time, service version, client, call's digest, outcome and result.
        for (int at : new int[] {7, 11, 19, 23, 28, 60, 61, genuine.statement().length() - 1}) {
            byte[] statement = genuine.statement().toArray();
            statement[at] = (byte) (statement[at] ^ 7);
            all.add(copy.apply(genuine.call(), Bytes.wrap(statement)));
        }
        return all;
    }

    static Bytes gilded(Bytes bytes) {
        return Bytes.wrap(
                new String(bytes.toArray(), ISO_8859_1).replace("lead", "gold").getBytes(ISO_8859_1));
    }

    static StoredEntry gilded(StoredEntry entry) {
        return new EntryBytes(entry.bytes().shared(), gilded(entry.bytes().own()))
                .decode(entry.content().number());
    }

    /** Numbers entries from 0, and gives them a consistent chain. */
    static List<ExportLine.Entry> chain(List<StoredEntry> entries) {
        List<ExportLine.Entry> lines = new ArrayList<>();
        Digest link = Chain.START;
        for (StoredEntry entry : entries) {
            Bytes own = entry.bytes().own();
            StoredEntry linked = new EntryBytes(
                            entry.bytes().shared(),
                            own.first(own.length()
                                    - Digest.LENGTH
                                    - entry.inputs().length()))
                    .chained(link, entry.inputs())
                    .decode(lines.size());
            lines.add(new ExportLine.Disclosed(linked, false));
            link = linked.link();
        }
        return lines;
    }

    List<String> run(List<? extends ExportLine> lines, SignedHead head) {
        ChainFormat format = new ChainFormat(cluster.cluster().clusterId().toHex());
        return lines.stream().map(line -> JsonText.of(format.next(line, head))).toList();
    }

    /** A run under a forged head that matches it. */
    List<String> run(List<ExportLine.Entry> lines, Claim claim) {
        JournalHead head = new JournalHead(
                0, lines.size(), Instant.EPOCH, lines.get(lines.size() - 1).link());
        return run(lines, new SignedHead(sign(claim, JournalHead.CALL, head.encode()), claim.epoch(), head));
    }

    /** A whole journal of one entry, signed as before level 6. */
    List<String> page(StoredEntry entry, Claim claim) throws InvalidProofException {
        byte[] shared = entry.bytes().shared().toArray();
        byte[] own = entry.bytes().own().toArray();
        ByteBuffer reply = ByteBuffer.allocate(32 + shared.length + own.length)
                .putLong(0)
                .putLong(1)
                .putLong(shared.length)
                .putLong(own.length)
                .put(shared)
                .put(own);
        Receipt receipt = sign(claim, new JournalRead.PageAssembler(0).nextCall(), Bytes.wrap(reply.array()));
        return List.of(JsonText.of(ExportPage.of(List.of(receipt)).line(0)));
    }

    Path file(String trick, List<String> lines) throws IOException {
        return Files.write(Files.createTempFile(dir, trick, ""), lines);
    }

    Path file(String trick, Bytes receipt) throws IOException {
        return Files.write(Files.createTempFile(dir, trick, ""), receipt.toArray());
    }
}
