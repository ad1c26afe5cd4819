package dev.quorate.core.wire;

import static dev.quorate.core.wire.WireFixture.messages;
import static dev.quorate.core.wire.WireFixture.seal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.core.AgreedValues;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.KeyedCalls;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.RecordingSigner;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Credit;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.Obstacle;
import dev.quorate.core.message.Origin;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Results;
import dev.quorate.core.message.Statement;
import dev.quorate.core.proof.Excerpt;
import dev.quorate.core.receipt.Recoveries;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.policy.stripe.Striper;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.Completions;
import dev.quorate.core.smr.state.Retention;
import dev.quorate.core.smr.state.SessionTable;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.smr.state.TestImages;
import dev.quorate.core.timer.MapTimers;
import dev.quorate.core.timer.Timer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.hash.Prehash;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Ties the level to the formats. Replicas of two releases run side by side, so whatever they exchange, hash or store must be the
 * same in both. Each file {@code level-N.txt} lists what level N has added, one fact in a line. And {@code any-level.txt}
 * lists messages that nothing depends on, so that an earlier release may drop them, and those that only members who ask for them get.
 */
class LevelsTest {
    private static final CallRules LEVEL_1 = new CallRules(1, Limits.defaults());
    private static final Path LEVELS = Path.of("src/test/resources/levels");
    private static final SequenceNumber AT = new SequenceNumber(64);
    private static final String KEY_HEADER =
            "e7a41c90d35b6f28b1c4097e5ad2f386" + "01" + Digest.sha256().toHex();
    private static final Versions LEVEL_5 = new Versions(5, 0);

    /** The SHA-256 of each level's lines, from level 1 on. A level that was released never changes. */
    private static final List<String> SEALED = List.of(
            "5701d871934ac05fe2dcba07739cca5d95878dbf2355e0a32b75abbe47c72a6c",
            "77c0ed88504c85fe471d0a0175eab9f8f25ee09892e24cc3ce378626474f1f52",
            "8d1208a689028bec7f535b23ef20c2a5a5c5401a96b48c5a2e2431a2525c7406",
            "5a4bc37573d4f30576f967fc10ad4ec848b6f4f00915d5135038691f9e98733e",
            "07e3b76c82f5951e60b624a34fed761a69d8efdb113b1d9bb28164db998ddac1",
            "ab5fdb1af622832ee7836e5b78e7a7e1240b20f70b65c6facbf48ea6f6540310",
            "fa44995bf245702f563b8bcd4683b1209c068b0086b64fc1b640169845a5d7c0",
            "f3a5c37f9d0241ba86a34a10767ae0fbe45e80e319c1ee8e3868254efbe22280",
            "c0283867161a86ad8682e955562b692253ef53eece9afd0a1963960685255b24");

    private static final String ADVICE =
            "A format has changed, and a cluster of two releases would break. Keep the old format,"
                    + " and use the new one only from a new level on: see 'a level' in CONTRIBUTING.md. The present facts are in"
                    + " target/formats.txt";

    @Test
    void everyFormatBelongsToALevel() throws Exception {
        NavigableSet<String> present = new TreeSet<>();
        Stream.of(
                        fields(),
                        frames(),
                        batches(),
                        limits(),
                        configurations(),
                        states(),
                        closedSessions(),
                        receiptsAndTimers(),
                        retriesAndWrites(),
                        unsupportedKeys(),
                        writesInReplies(),
                        shortNewViews(),
                        stripes(),
                        signersLines(),
                        scatteredResults(),
                        spans(),
                        deadlines(),
                        sharedVotes(),
                        prehashes(),
                        retention(),
                        hints())
                .forEach(present::addAll);
        Files.write(Path.of("target/formats.txt"), present);

        List<String> listed = new ArrayList<>(Files.readAllLines(LEVELS.resolve("any-level.txt")));
        for (int level = 1; level <= Versions.newestLevel(); level++) {
            listed.addAll(lines(level));
        }
        assertThat(present).as(ADVICE).containsExactlyInAnyOrderElementsOf(listed);
    }

    @Test
    void noLevelIsEdited() throws IOException {
        List<String> digests = new ArrayList<>();
        for (int level = 1; level <= SEALED.size(); level++) {
            digests.add(Digest.sha256(String.join("\n", lines(level)).getBytes(StandardCharsets.UTF_8))
                    .toHex());
        }
        assertThat(digests).as(ADVICE).isEqualTo(SEALED);
        assertThat(Versions.newestLevel())
                .as("only the newest level may be unsealed")
                .isLessThanOrEqualTo(SEALED.size() + 1);
    }

    @Test
    void aReleaseSpeaksItsOwnLevelAndTheOneBefore() {
        assertThat(Versions.oldestLevel()).isLessThan(Versions.newestLevel());
    }

    private static List<String> lines(int level) throws IOException {
        return Files.readAllLines(LEVELS.resolve("level-" + level + ".txt"));
    }

    private static List<String> fields() throws IOException {
        String schema =
                Files.readString(Path.of("src/main/protobuf/quorate.proto")).replaceAll("//.*", "");
        List<String> facts = new ArrayList<>();
        for (Matcher message = Pattern.compile("message (\\w+) \\{([^}]*)}").matcher(schema); message.find(); ) {
            String name = message.group(1);
            message.group(2)
                    .lines()
                    .filter(line -> !line.isBlank())
                    .forEach(line -> facts.add("field " + name + ": " + line.strip()));
        }
        return facts;
    }

    private static List<String> frames() {
        return messages().stream()
                .map(message -> "message " + message.type() + ": code "
                        + message.type().code() + ", proof " + message.type().proof() + ", sample "
                        + Digest.sha256(WireLevel.FIRST.seal(message).frame()).toHex())
                .toList();
    }

    private static List<String> shortNewViews() {
        Sealer primary = WireFixture.CLUSTER.at(LEVEL_5).replicaSealer(1);
        return List.of("short NEW_VIEW: "
                + Digest.sha256(primary.seal(WireFixture.newView(5)).frame()).toHex());
    }

    /** Covers the erasure code, the shared signature, and who relays which stripe. */
    private static List<String> stripes() {
        Batch batch = WireFixture.batch(WireFixture.request(1, 1, "striped"));
        return new Striper(WireFixture.STRIPING, WireFixture.CLUSTER.replicaSealer(1))
                .stripesOf(seal(WireFixture.proposal(1, 5, 9, batch))).stream()
                        .map(stripe -> "stripe for relay "
                                + stripe.message()
                                        .relay(WireFixture.STRIPING.n())
                                        .value() + ": "
                                + Digest.sha256(stripe.frame()).toHex())
                        .toList();
    }

    private static List<String> signersLines() {
        ClusterConfig config = WireFixture.CONFIG.withVersions(LEVEL_5);
        Bytes text = Excerpt.quotable(config, config, config.toYaml());
        Bytes line = text.last(text.length() - config.toYaml().getBytes(StandardCharsets.UTF_8).length);
        return List.of(
                "signers line: " + Digest.sha256(line).toHex(),
                "renewal that ends with a signers line: "
                        + Digest.sha256(Excerpt.unquotable(config, line)).toHex());
    }

    private static List<String> scatteredResults() {
        ClusterConfig config = WireFixture.CONFIG.withVersions(LEVEL_5);
        return List.of("senders of large results: "
                + IntStream.rangeClosed(1, 32)
                        .mapToObj(number -> Reply.chosen(new RequestId(new ClientId(1), 7, number), config)
                                .value())
                        .toList());
    }

    private static List<String> spans() {
        Request request = new Request(WireFixture.REQUEST_ID, Bytes.fromHex("01"), Request.Kind.RECEIPT, 300);
        return List.of("request with a span: " + seal(request).frame().toHex());
    }

    private static List<String> deadlines() {
        Request request = new Request(WireFixture.REQUEST_ID, Bytes.fromHex("01"), Request.Kind.OPERATION, 3, 1L << 41);
        Reply expired = new Reply(new ReplicaId(0), View.ZERO, WireFixture.REQUEST_ID, Result.expired(1L << 41));
        return List.of(
                "request with a deadline: " + seal(request).frame().toHex(),
                "request for the time: "
                        + seal(new Request(WireFixture.REQUEST_ID, Bytes.EMPTY, Request.Kind.TIME))
                                .frame()
                                .toHex(),
                "reply to an expired request: " + seal(expired).frame().toHex());
    }

    private static List<String> sharedVotes() {
        Sealer sealer = new Sealer(
                WireFixture.CONFIG, 1, new RecordingSigner(WireFixture.CLUSTER.replica(1)), Optional.empty());
        List<SequenceNumber> positions = List.of(new SequenceNumber(1), new SequenceNumber(2));
        ReplicaId self = new ReplicaId(1);
        List<Prepare> votes = positions.stream()
                .map(at -> new Prepare(self, View.ZERO, at, Digest.sha256()))
                .toList();
        List<PrePrepare> proposals = positions.stream()
                .map(at -> new PrePrepare(self, new View(1), at, Digest.sha256(), Optional.empty()))
                .toList();
        return List.of(
                "PREPARE with a shared signature: "
                        + sealer.sealVotes(votes).get(0).frame().toHex(),
                "PRE_PREPARE with a shared signature: "
                        + sealer.sealVotes(proposals).get(0).frame().toHex());
    }

    private static List<String> prehashes() {
        Request request = new Request(WireFixture.REQUEST_ID, Bytes.wrap(new byte[1024]));
        return List.of("signature of more than " + Prehash.MAX_WHOLE_BYTES + " bytes: "
                + seal(request).envelope().signature().toHex());
    }

    /** These travel inside older messages, whose receivers need not understand them. */
    private static List<String> hints() {
        return List.of(
                "part that keeps a state: " + StateImage.NO_PART,
                "reservation: "
                        + new Reservation(WireFixture.REQUEST_ID, 9, true)
                                .encode()
                                .toHex(),
                "first local read: " + Read.FIRST_LOCAL,
                "obstacles: "
                        + Stream.of(Obstacle.values())
                                .map(each -> each + "=" + each.code())
                                .toList(),
                "credit: " + Credit.FIRST.encode().toHex(),
                "position of a probe: "
                        + FetchCommitted.probe(WireFixture.replica(2), 1)
                                .after()
                                .value());
    }

    private static List<String> batches() {
        return List.of(
                "marker: " + Batch.MARKER.digest().toHex(),
                "pulse with a short turn: "
                        + Batches.pulse(AT, 5, Bytes.fromHex("0102"), 3)
                                .digest()
                                .toHex());
    }

    private static List<String> closedSessions() throws IOException {
        SessionTable sessions = new SessionTable(Limits.defaults());
        Request close = new Request(new RequestId(new ClientId(1), 7, 1), Bytes.EMPTY, Request.Kind.CLOSE);
        sessions.schedule(close.id(), AT);
        Completions.complete(sessions, AT, List.of(close.id()), List.of(sessions.close(close.id(), AT)));
        return List.of(
                "request CLOSE: " + Digest.sha256(seal(close).frame()).toHex(),
                "state with a closed session: " + rootWith(sessions));
    }

    private static List<String> receiptsAndTimers() throws Exception {
        Bytes bytes = Bytes.fromHex("0102");
        Request request = new Request(new RequestId(new ClientId(1), 7, 1), bytes, Request.Kind.RECEIPT);
        Origin origin = new Origin(AT, 2, Instant.ofEpochMilli(3), 4, Optional.of("name"));
        Result stated = new Statement(origin, request.client(), Digest.sha256(bytes), Result.ok(bytes)).toResult();
        MapService timed = new MapService() {
            private final MapTimers timers = new MapTimers(this, Bytes.fromHex("fe"), (timer, state) -> {});

            @Override
            protected byte[] execute(Operation operation, StateMap state) {
                timers.put(state, new Timer(bytes, origin.time(), operation.client()));
                return new byte[0];
            }
        };
        timed.execute(Operation.of(request.client(), AT, bytes, LEVEL_1));
        List<String> facts = new ArrayList<>(List.of(
                "request RECEIPT: " + Digest.sha256(seal(request).frame()).toHex(),
                "statement: " + Answer.whole(stated).digest().toHex(),
                "pulse: " + Batches.pulse(AT, 5, bytes).digest().toHex()));
        timed.state()
                .range(Bytes.EMPTY, Optional.empty())
                .forEach(entry -> facts.add("entry of a timer: " + entry.key().toHex() + " "
                        + entry.value().toHex()));
        return facts;
    }

    private static List<String> retriesAndWrites() throws Exception {
        MapService failing = new MapService() {
            private final MapTimers timers = new MapTimers(this, Bytes.fromHex("fe"), (timer, state) -> {
                throw new IllegalStateException("on purpose");
            });

            @Override
            protected byte[] execute(Operation operation, StateMap state) {
                timers.put(state, new Timer(operation.bytes(), Instant.EPOCH, operation.client()));
                timers.put(state, new Timer(operation.bytes(), Instant.ofEpochMilli(1), operation.client()));
                return new byte[0];
            }
        };
        CallRules rules = new CallRules(8, Limits.defaults());
        ServiceRunner runner = new ServiceRunner(failing, rules, 0);
        Operation call = Operation.of(new ClientId(1), AT, Bytes.fromHex("0102"), rules);
        Digest writes = runner.execute(new Effect.Execute(AT, List.of(call)), first -> {})
                .writes()
                .digest();
        Effect.Execute.TimerTurn turn = new Effect.Execute.TimerTurn(
                new AgreedValues(Instant.ofEpochMilli(3), Bytes.EMPTY, Bytes.EMPTY), rules, Map.of());
        runner.execute(new Effect.Execute(AT.next(), List.of(), OptionalInt.empty(), Optional.of(turn)), first -> {});

        List<String> facts = new ArrayList<>(List.of("record of writes: "
                + seal(Results.ofWrites(new ReplicaId(1), AT, writes)).frame().toHex()));
        failing.state()
                .range(Bytes.EMPTY, Optional.empty())
                .forEach(entry -> facts.add("entry of a retry: " + entry.key().toHex() + " "
                        + entry.value().toHex()));
        return facts;
    }

    private static List<String> writesInReplies() throws Exception {
        MapService keeping = new MapService() {
            private final KeyedCalls keyed = new KeyedCalls(this, Bytes.fromHex("ff"));

            @Override
            public byte[] execute(Operation operation) throws Exception {
                return keyed.execute(operation, super::execute);
            }

            @Override
            protected byte[] execute(Operation operation, StateMap state) {
                state.put(operation.bytes(), operation.bytes());
                serviceMap().onFieldWritten(operation.bytes(), operation.bytes());
                return new byte[0];
            }
        };
        CallRules rules = new CallRules(9, Limits.defaults().with(Limit.KEYED_CALL_MIB, 1));
        List<Operation> calls = Stream.of(KEY_HEADER + "0102", "ff00")
                .map(call -> Operation.of(new ClientId(1), AT, Bytes.fromHex(call), rules))
                .toList();
        Event.Executed done = new ServiceRunner(keeping, rules, 0).execute(new Effect.Execute(AT, calls), first -> {});
        Result result = done.results().getFirst().withWrites(done.callWrites().getFirst());
        Request request = new Request(new RequestId(new ClientId(1), 7, 1), Bytes.fromHex("01"));
        SessionTable sessions = new SessionTable(Limits.defaults());
        sessions.schedule(request.id(), AT);
        Completions.complete(sessions, AT, List.of(request.id()), List.of(result));
        StateMap.Entry outcome = keeping.serviceMap()
                .view()
                .withPrefix(Bytes.fromHex("ff02"))
                .iterator()
                .next();
        return List.of(
                "request that asks for writes: "
                        + seal(request.askingForWrites(new Versions(9, 0)))
                                .frame()
                                .toHex(),
                "reply with writes: "
                        + seal(new Reply(new ReplicaId(0), View.ZERO, request.id(), result))
                                .frame()
                                .toHex(),
                "state with the writes of a result: " + rootWith(sessions),
                "outcome with writes: " + outcome.value().toHex(),
                "writes of a batch, by transaction: " + done.writes().digest().toHex(),
                "refusal of a reserved key: "
                        + new String(done.results().getLast().value().toArray(), StandardCharsets.UTF_8));
    }

    /** No sample holds this refusal as an outcome, because a service that gives it keeps none. */
    private static List<String> unsupportedKeys() {
        Bytes keyed = Bytes.fromHex(KEY_HEADER);
        Operation call = Operation.of(new ClientId(1), AT, keyed, new CallRules(8, Limits.defaults()));
        return List.of("refusal of an unsupported key: "
                + catchThrowable(() -> new Filling().execute(call)).getMessage());
    }

    /** A file names only the limits that differ from the defaults. */
    private static List<String> limits() {
        List<String> facts = new ArrayList<>();
        for (Limit limit : Limit.values()) {
            facts.add("limit " + limit.configName() + ": " + limit.defaultValue() + ", from " + limit.min() + " to "
                    + limit.max());
        }
        facts.add("limit of the map: "
                + List.of(
                        StateMap.MAX_KEY_BYTES,
                        StateMap.MAX_VALUE_BYTES,
                        StateMap.MAX_WRITES,
                        StateMap.MAX_WRITE_BYTES));
        facts.add("limit of a change: " + SignedChange.MAX_CONFIGURATION_BYTES);
        facts.add("portion of results: " + ServiceRunner.PORTION_BYTES);
        return facts;
    }

    private static List<String> configurations() {
        List<String> facts = new ArrayList<>();
        for (Protocol protocol : Protocol.values()) {
            ConfigAndKeys keys = ConfigAndKeys.of(
                            protocol, 4, 2, Limits.defaults().with(Limit.PIPELINE_DEPTH, 4))
                    .at(Versions.FIRST);
            ClusterConfig first = keys.renewedAt(AT).config();
            ClusterConfig second = ClusterChange.of(first.withVersions(new Versions(2, 0)))
                    .raiseServiceVersion()
                    .mayBackUp(new ClientId(1), true)
                    .next();
            ClusterConfig third = ClusterChange.of(first.withVersions(new Versions(3, 0)))
                    .removeClient(new ClientId(1))
                    .next();
            ClusterConfig fourth = first.withVersions(new Versions(4, 0));
            ClusterConfig named = ClusterChange.of(fourth)
                    .clientName(new ClientId(1), Optional.of("ann"))
                    .next();
            ClusterConfig fifth = first.withVersions(LEVEL_5)
                    .withLimits(first.limits()
                            .with(Limit.STRIPE_BYTES, 1500)
                            .with(Limit.TIMERS_PER_BATCH, 8)
                            .with(Limit.JOURNAL_MIB, 64)
                            .with(Limit.TOOLBOX_QUOTA_PERCENT, 200));
            ClusterConfig sixth = first.withVersions(new Versions(6, 0)).toBuilder()
                    .recoveries(new Recoveries(2, new TreeMap<>()).with(3, AT))
                    .build();
            ClusterConfig seventh = first.withVersions(new Versions(7, 0));
            ClusterConfig eighth = first.withVersions(new Versions(8, 0));
            ClusterConfig ninth = first.withVersions(new Versions(9, 0));
            for (ClusterConfig config :
                    List.of(first, second, third, fourth, named, fifth, sixth, seventh, eighth, ninth)) {
                String settings = config.toYaml().replaceAll("#.*", "").replaceAll("\\s+\n", "\n");
                facts.add("configuration of " + protocol + " at level "
                        + config.versions().level() + (config.equals(named) ? " with a name" : "") + ": fingerprint "
                        + config.fingerprint().toHex() + ", file "
                        + Digest.sha256(settings.getBytes(StandardCharsets.UTF_8))
                                .toHex());
            }
            facts.add("renewal of " + protocol + ": "
                    + Digest.sha256(Renewal.of(first).encode()).toHex());
        }
        return facts;
    }

    /** A state with all its parts: an epoch's end, a rejoin, sessions, a small and a large result, and a map of several nodes. */
    private static List<String> states() throws IOException {
        SessionTable sessions = new SessionTable(Limits.defaults());
        List<RequestId> requests = List.of(new RequestId(new ClientId(1), 7, 1), new RequestId(new ClientId(1), 7, 2));
        requests.forEach(request -> sessions.schedule(request, AT));
        Completions.complete(
                sessions, AT, requests, List.of(Result.refused(Bytes.EMPTY), Result.ok(Bytes.wrap(new byte[100_000]))));
        return List.of("state: " + rootWith(sessions));
    }

    private static List<String> retention() {
        Retention retention = new Retention(AT, 1000, new TreeMap<>(Map.of(new ClientId(3), "delta")));
        Bookkeeping.Head head = new Bookkeeping.Head(1234, Optional.empty(), new TreeMap<>(), Bytes.EMPTY, retention);
        StateImage state = TestImages.of(Bookkeeping.of(head, new SessionTable(Limits.defaults())), Bytes.EMPTY);
        assertThat(Bookkeeping.headOf(state)).isEqualTo(head);
        return List.of(
                "bookkeeping with a sweep and a name: " + state.bookkeeping().toHex());
    }

    private static String rootWith(SessionTable sessions) throws IOException {
        Bookkeeping.Head head = new Bookkeeping.Head(
                1234,
                Optional.of(new Bookkeeping.End(1, AT, Bytes.wrap(new byte[3]))),
                new TreeMap<>(Map.of(2, AT)),
                Bytes.EMPTY);

        ServiceRunner runner = new ServiceRunner(new Filling(), LEVEL_1, 0);
        runner.execute(
                new Effect.Execute(AT, List.of(Operation.of(new ClientId(1), AT, Bytes.EMPTY, LEVEL_1))), first -> {});
        ServiceRunner.PendingSnapshot snapshot =
                runner.takeSnapshot(new Effect.TakeSnapshot(AT, Bookkeeping.of(head, sessions)));
        snapshot.storeMap();
        return snapshot.write().image().root(AT).toHex();
    }

    /** Its entries also pin the random numbers that operations get. */
    private static final class Filling extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            RandomGenerator random = operation.random();
            for (int entry = 0; entry < 1000; entry++) {
                byte[] key = new byte[16];
                random.nextBytes(key);
                state.put(Bytes.wrap(key), Bytes.wrap(new byte[entry % 100 == 0 ? 20_000 : 50]));
            }
            return new byte[0];
        }
    }
}
