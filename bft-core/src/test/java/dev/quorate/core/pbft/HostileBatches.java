package dev.quorate.core.pbft;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SignedChange;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.UsigIdentity;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Batches of every kind, from a faulty primary with faulty clients and administrators. Many of them are not valid. */
final class HostileBatches {
    /** The replica that sends nothing with its USIG in MinBFT. So all signers may lie about its stream. */
    static final int SILENT = 3;

    private static final long[] EDGES = {
        0,
        1,
        2,
        3,
        127,
        1 << 16,
        (1 << 22) - 1,
        1 << 22,
        Integer.MAX_VALUE,
        1L << 32,
        1L << 40,
        (1L << 62) - 1,
        1L << 62,
        Long.MAX_VALUE
    };
    private static final Pattern NUMBER = Pattern.compile("(?m)(?<=^[^#\\n]{0,99}: )\\d+\\b");

    private final Random random;
    private final ConfigAndKeys keys;
    private final ClusterConfig config;
    /** The CHECKPOINTs of the correct replica, which is the last one. */
    private final List<Checkpoint> checkpoints;

    HostileBatches(Random random, ConfigAndKeys keys, List<Checkpoint> checkpoints) {
        this.random = random;
        this.keys = keys;
        this.config = keys.config();
        this.checkpoints = checkpoints;
    }

    /** @param mayEndEpoch whether it may be a REJOIN or a change that administrators have signed */
    Batch next(boolean mayEndEpoch) {
        return switch (random.nextInt(mayEndEpoch ? 8 : 4)) {
            case 0 ->
                requests(IntStream.rangeClosed(0, random.nextInt(4))
                        .mapToObj(i -> request(
                                bytes(random.nextInt(20)), i == 1 ? Request.Kind.CHECKPOINT : Request.Kind.OPERATION))
                        .toList());
            case 1 -> requests(List.of(request(damaged(signed(configuration()).encode()), Request.Kind.CHANGE)));
            case 2, 3 -> checkpoints.isEmpty() ? Batches.nullBatch() : certificate();
            case 4 -> rejoin();
            default ->
                requests(List.of(
                        request(bytes(1), Request.Kind.OPERATION),
                        request(signed(configuration()).encode(), Request.Kind.CHANGE)));
        };
    }

    // --- requests and changes

    private Batch requests(List<Verified<Request>> requests) {
        long time = random.nextInt(10) == 0 ? -1 : edge();
        Batch batch = Batches.of(requests, time, bytes(8), bytes(random.nextInt(3)));
        // Only the bytes, because a sealer refuses to send what it cannot read.
        return new Batch(Optional.empty(), List.of(), batch.values(), batch.encoded(), batch.digest());
    }

    private Verified<Request> request(Bytes operation, Request.Kind kind) {
        int client = random.nextInt(config.clients().size());
        long number = random.nextInt(8) == 0 ? Math.max(1, edge()) : 1 + random.nextInt(8) / 7;
        long session = random.nextInt(4) == 0 ? Math.max(1, edge()) : 1 + random.nextInt(1000);
        return keys.clientSealer(client)
                .seal(new Request(new RequestId(new ClientId(client), session, number), operation, kind));
    }

    private SignedChange signed(Bytes configuration) {
        return new SignedChange(configuration, new TreeMap<>())
                .signedBy(
                        config,
                        IntStream.range(0, config.n()).mapToObj(keys::replica).toList());
    }

    private Bytes configuration() {
        String yaml = plan().toYaml();
        List<MatchResult> numbers = NUMBER.matcher(yaml).results().toList();
        MatchResult number = numbers.get(random.nextInt(numbers.size()));
        List<String> lines = new ArrayList<>(
                yaml.lines().filter(line -> !line.startsWith("#")).toList());
        lines.remove(random.nextInt(lines.size()));
        return switch (random.nextInt(8)) {
            case 0, 5 -> text(yaml);
            case 1 -> damaged(text(yaml));
            case 2 -> Renewal.of(config).encode();
            case 3 -> text(String.join("\n", lines));
            case 4 -> text(random.nextBoolean() ? "[".repeat(20_000) : "a: &a [*a]");
            default -> text(yaml.substring(0, number.start()) + edge() + yaml.substring(number.end()));
        };
    }

    /** Another limit, another protocol, or a USIG of any epoch. */
    private ClusterConfig plan() {
        ClusterChange change = ClusterChange.of(config).limit(Limit.PIPELINE_DEPTH, 3);
        if (config.protocol() == Protocol.MINBFT && random.nextInt(3) == 0) {
            change.toPbft();
        } else if (config.protocol() == Protocol.PBFT && random.nextBoolean()) {
            change.toMinBft(usig(0, 0).provider(), Map.of());
            IntStream.range(0, config.n()).forEach(number -> change.usig(number, usig(number, 0)));
        }
        ClusterConfig plan = change.next();
        return plan.usig()
                .map(usigs -> {
                    List<UsigIdentity> identities = new ArrayList<>(usigs.identities());
                    identities.set(0, usig(0, edge()));
                    return plan.withUsigs(new UsigConfig(usigs.provider(), usigs.settings(), identities));
                })
                .orElse(plan);
    }

    // --- what replicas order

    private Batch rejoin() {
        int replica = random.nextInt(config.n() - 1);
        long epoch = Math.max(1, edge());
        Bytes usig = switch (random.nextInt(5)) {
            case 0 -> damaged(usig(replica, epoch).encode());
            case 1 -> new UsigIdentity("other", epoch, bytes(1), bytes(UsigIdentity.MAX_ATTESTATION_BYTES)).encode();
            case 2 -> usig(replica + 1, epoch).encode();
            default -> config.usig().isPresent() ? usig(replica, epoch).encode() : Bytes.EMPTY;
        };
        return Batches.of(keys.replicaSealer(replica)
                .seal(new Rejoin(new ReplicaId(replica), epoch, 0, bytes(Rejoin.NONCE_BYTES), usig)));
    }

    private static UsigIdentity usig(int replica, long epoch) {
        return TestUsigs.of(replica, epoch).identity();
    }

    /** A genuine checkpoint, old or new, for which replica 0 names any starts. */
    private Batch certificate() {
        Checkpoint correct = checkpoints.get(random.nextInt(checkpoints.size()));
        List<Signed<Checkpoint>> signers = new ArrayList<>();
        boolean allSign = random.nextInt(4) == 0;
        for (int id = 0; id < config.n(); id++) {
            List<StreamPosition> streams = new ArrayList<>(correct.streams());
            for (int of = 0; of < streams.size(); of++) {
                if (id == 0 || (of == SILENT && id < config.n() - 1)) {
                    streams.set(of, start(of));
                }
            }
            if (id != 1 || allSign) {
                signers.add(keys.replicaSealer(id)
                        .seal(new Checkpoint(
                                new ReplicaId(id), correct.sequenceNumber(), correct.root(), streams, correct.next()))
                        .signed());
            }
        }
        StableCertificate certificate = new StableCertificate(signers);
        ReplicaId sender = new ReplicaId(0);
        return Batches.of(keys.replicaSealer(0)
                .seal(random.nextBoolean() ? new Stable(sender, certificate) : new MinStarts(sender, certificate)));
    }

    private StreamPosition start(int of) {
        if (of != SILENT || random.nextBoolean()) {
            return new StreamPosition(Math.max(1, edge()), Optional.empty());
        }
        View view = new View(Math.max(1, Math.min(edge(), 1L << 62)));
        long epoch = config.usig().orElseThrow().identity(new ReplicaId(of)).epoch();
        UniqueIdentifier ui = keys.replicaSealer(of, TestUsigs.of(of, epoch))
                .seal(new MinViewChange(new ReplicaId(of), view))
                .ui();
        return new StreamPosition(ui.place() + 1, Optional.of(new StreamPosition.Left(view, ui)));
    }

    // --- bytes and numbers

    private long edge() {
        return EDGES[random.nextInt(EDGES.length)];
    }

    private Bytes bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    /** Cut off, or with a wrong byte. Lengths and counts are near the beginning. */
    private Bytes damaged(Bytes original) {
        byte[] bytes = original.toArray();
        int at = random.nextInt(random.nextBoolean() ? bytes.length : Math.min(bytes.length, 12));
        if (random.nextInt(4) == 0) {
            return Bytes.wrap(Arrays.copyOf(bytes, at));
        }
        bytes[at] = (byte) (bytes[at] ^ (1 + random.nextInt(255)));
        return Bytes.wrap(bytes);
    }

    private static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(UTF_8));
    }
}
