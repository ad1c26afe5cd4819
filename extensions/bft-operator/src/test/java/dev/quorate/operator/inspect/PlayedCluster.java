package dev.quorate.operator.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.Administrators;
import dev.quorate.core.AgreedValues;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Decision;
import dev.quorate.core.Epoch;
import dev.quorate.core.Identity;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.Versions;
import dev.quorate.core.backup.Seeding;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Origin;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Statement;
import dev.quorate.core.proof.KeyChange;
import dev.quorate.core.proof.ReceiptContent;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.core.runtime.ClientView;
import dev.quorate.core.wire.EpochEndVote;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.Signer;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.codec.Codec;
import dev.quorate.operator.cli.LineSource;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.testing.Patience;
import dev.quorate.usig.UsigIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Client 0 of a cluster without replicas. The service, the configurations and the exporter are real, and the signatures are played. */
final class PlayedCluster extends ClientView {
    private static final SignatureScheme SCHEME = SignatureScheme.named(SignatureScheme.DEFAULT);
    private static final ClientId CLIENT = new ClientId(0);
    private static final Digest STATE = Digest.sha256(Bytes.EMPTY);

    /** The configuration of each epoch. */
    final List<ClusterConfig> epochs = new ArrayList<>();

    private final Map<PublicKey, Signer> signers = new HashMap<>();
    private final Map<String, Bytes> history = new TreeMap<>();
    private final List<Operation> log = new ArrayList<>();
    private final Supplier<ObjectService> services;
    private ObjectService service;
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private long position;

    PlayedCluster(Supplier<ObjectService> services, Protocol protocol, int n, int level) {
        super(LocalClient.of(services.get()));
        this.services = services;
        service = services.get();
        List<ReplicaInfo> replicas = IntStream.range(0, n)
                .mapToObj(id -> new ReplicaInfo(new ReplicaId(id), host(id), 1, newKey()))
                .toList();
        ClusterConfig first = new ClusterConfig(
                        Bytes.fromHex("ab".repeat(16)),
                        protocol,
                        SignatureScheme.DEFAULT,
                        replicas,
                        List.of(new ClientInfo(CLIENT, newKey())),
                        Patience.limits(),
                        false,
                        Optional.empty(),
                        Administrators.NONE,
                        Epoch.FIRST,
                        Versions.FIRST)
                .withVersions(new Versions(level, 0));
        epochs.add(
                protocol == Protocol.PBFT
                        ? first
                        : first.withUsigs(new UsigConfig(
                                "played",
                                Map.of(),
                                IntStream.range(0, n)
                                        .mapToObj(PlayedCluster::usig)
                                        .toList())));
    }

    @Override
    public ClusterConfig cluster() {
        return epochs.get(epoch());
    }

    int epoch() {
        return epochs.size() - 1;
    }

    long position() {
        return position;
    }

    Instant now() {
        return now;
    }

    void advance(Duration time) {
        now = now.plus(time);
    }

    void skipPositionsLikeARestore() {
        position += Seeding.SKIPPED_POSITIONS;
    }

    // --- calls

    byte[] lastCall() {
        return log.get(log.size() - 1).toByteArray();
    }

    private Operation order(byte[] call) {
        advance(Duration.ofSeconds(1));
        position++;
        AgreedValues agreed = new AgreedValues(now, text("seed " + position), Bytes.EMPTY);
        Operation operation = Operation.of(
                        CLIENT,
                        new SequenceNumber(position),
                        Bytes.copyOf(call),
                        new CallRules(
                                cluster().versions().level(), CallRules.newest().limits()))
                .inBatch(agreed, 0)
                .withReceipt(origin -> {});
        log.add(operation);
        return operation;
    }

    private Result execute(Operation operation) {
        try {
            return Result.ok(Bytes.wrap(service.execute(operation)));
        } catch (Exception e) {
            return Result.refused(text(e.toString()));
        }
    }

    @Override
    public CompletableFuture<byte[]> invoke(byte[] call) {
        return CompletableFuture.completedFuture(execute(order(call)).value().toArray());
    }

    @Override
    public CompletableFuture<byte[]> read(byte[] call) {
        return invoke(call);
    }

    /** All replicas sign, so that the receipt outlasts as many changes as it can. */
    @Override
    public CompletableFuture<Receipt> invokeWithReceipt(byte[] call) {
        Operation operation = order(call);
        return CompletableFuture.completedFuture(sign(
                epoch(), cluster().replicas(), Origin.of(operation), operation.bytes(), execute(operation), List.of()));
    }

    @Override
    public CompletableFuture<Receipt> readWithReceipt(byte[] call) {
        return invokeWithReceipt(call);
    }

    /** One run of {@code export-journal}. */
    Path export(Path path) throws IOException {
        try (ExportFile file = new ExportFile(path)) {
            ExportReader existing = new ExportReader(
                    new LineSource(path, file.wholeLines()), Optional.empty(), new ExportReader.Checker() {});
            existing.forEach(line -> {});
            new JournalExporter(this, path, file, warning -> {}).resume(existing);
        }
        return path;
    }

    // --- epochs

    void grow() {
        int number = signers.size();
        enter(ClusterChange.of(cluster())
                .addReplica(number, host(number), 1, newKey())
                .usig(number, usig(number))
                .next());
    }

    void enter(ClusterConfig next) {
        position++;
        history.put(
                "epoch-" + epochs.size() + ".handover",
                handover(next, cluster().replicas()).toFile());
        epochs.add(cluster().followedBy(text(next.toYaml()), new SequenceNumber(position), STATE));
    }

    /** Drops all calls after a checkpoint. */
    void recover(long checkpoint) {
        ClusterConfig next = ClusterChange.of(cluster()).next().toBuilder()
                .recoveries(cluster().recoveries().with(epoch(), new SequenceNumber(checkpoint)))
                .build();
        String terms = "quorate-decision 2\nepoch " + epoch() + "\nup-to " + checkpoint
                + "\nrefuse \nrevoke \nchanges \nend " + (position + 1) + "\nstate " + STATE.toHex() + "\n\n";
        Bytes configuration = SignedChange.of(cluster(), next, List.of()).configuration();
        SignedChange decision =
                new SignedChange(text(terms + new String(configuration.toArray(), UTF_8)), new TreeMap<>());
        history.put("epoch-" + epochs.size() + ".decision", decision.encode());
        log.removeIf(operation -> operation.sequenceNumber().value() > checkpoint);
        service = services.get();
        log.forEach(this::execute);
        enter(Decision.in(decision).orElseThrow().next(cluster()));
    }

    /** Writes the directory that a member has now. */
    ClusterFolder save(Path parent) throws IOException {
        ClusterFolder folder = new ClusterFolder(Files.createTempDirectory(parent, "member"));
        Files.writeString(folder.configFile(), cluster().toYaml());
        Files.createDirectories(folder.historyDirectory());
        Files.createDirectories(folder.configurationsDirectory());
        for (Map.Entry<String, Bytes> file : history.entrySet()) {
            Files.write(
                    folder.historyDirectory().resolve(file.getKey()),
                    file.getValue().toArray());
        }
        for (int epoch = 0; epoch < epoch(); epoch++) {
            Files.writeString(configuration(folder, epoch), epochs.get(epoch).toYaml());
        }
        return folder;
    }

    static Path configuration(ClusterFolder folder, int epoch) {
        return folder.configurationsDirectory().resolve("epoch-" + epoch + ".yaml");
    }

    // --- signatures

    PublicKey newKey() {
        try {
            Identity identity = ClusterKeys.newIdentity();
            PublicKey key = SCHEME.publicKey(identity.key());
            signers.put(key, SCHEME.signer(identity.key()));
            return key;
        } catch (InvalidKeyException e) {
            throw new AssertionError(e);
        }
    }

    Receipt sign(
            int epoch, List<ReplicaInfo> replicas, Origin origin, Bytes call, Result result, List<KeyChange> changes) {
        Result stated = new Statement(origin, CLIENT, Digest.sha256(call), result).toResult();
        byte[] signed = Statement.signedBytes(
                cluster().clusterId(), epoch, Answer.byDigest(stated).digest());
        List<ReceiptContent.Signature> signatures = replicas.stream()
                .map(replica -> new ReceiptContent.Signature(replica.number(), signature(replica, signed)))
                .toList();
        return Receipt.ofOwnCall(
                new ReceiptContent(cluster().clusterId(), epoch, call, stated.value(), signatures, changes).encode());
    }

    /** Ends the epoch before {@code next} at the current position, with votes as docs/internals/call-format.md has them. */
    KeyChange handover(ClusterConfig next, List<ReplicaInfo> voters) {
        int epoch = (int) next.epoch().number();
        Bytes yaml = text(next.toYaml());
        byte[] checkpoint = Codec.bytesOf(out -> {
            out.writeUInt64(1, position);
            out.writeByteArray(2, STATE.toArray());
            out.writeByteArray(4, Digest.sha256(yaml).toArray());
        });
        List<EpochEndVote> votes = new ArrayList<>();
        for (ReplicaInfo voter : voters) {
            byte[] signed = ByteBuffer.allocate(43 + checkpoint.length)
                    .put("quorate-v1\0".getBytes(UTF_8))
                    .put(next.clusterId().toArray())
                    .putInt(6)
                    .putInt(voter.id().value())
                    .putLong(epoch - 1L)
                    .put(checkpoint)
                    .array();
            votes.add(new EpochEndVote(Bytes.wrap(signed), signature(voter, signed)));
        }
        return new KeyChange(epoch, yaml, votes);
    }

    private Bytes signature(ReplicaInfo replica, byte[] signed) {
        return Bytes.wrap(signers.get(replica.key()).sign(signed));
    }

    private static String host(int number) {
        return "replica-" + number + ".invalid";
    }

    private static UsigIdentity usig(int number) {
        return new UsigIdentity("played", 0, text("usig " + number), Bytes.EMPTY);
    }

    private static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(UTF_8));
    }
}
