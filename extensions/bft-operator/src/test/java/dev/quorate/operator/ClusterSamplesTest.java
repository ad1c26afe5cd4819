package dev.quorate.operator;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SignedChange;
import dev.quorate.core.Versions;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.core.timer.Timer;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.journal.Journal;
import dev.quorate.operator.Parcels.Parcel;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.testing.OldLevels;
import dev.quorate.testing.Python;
import dev.quorate.testing.SshAgent;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/**
 * Clusters that were stored at levels 4 to 8 open whole, and reach the newest level. Never write these samples again.
 *
 * <p>Each sample is the folder of a cluster of {@link Reminders}. Client 1, named acme, had two sessions. In each session it set a timer
 * that a pulse fired; set two timers for a century, in a call with a call key and a receipt; and closed the session. The session
 * "state" came before the checkpoint of {@code sample.backup}, and the session "log" is in the log only. Then the journal was exported,
 * and the process was killed. {@code stores.backup} and {@code sample.decision} were made from a copy of the folder.
 *
 * <p>A sample of level 5 also has {@link Parcels}, and sets limits of that level. It began with {@code first.yaml} in service version 1,
 * stored the parcel "early", raised the version, began the export, and rotated the keys of all clients and replicas. Each session then
 * replaced a parcel of client 0, caught a subclass of a declared exception, and sent a long unreadable call. The log also holds refusals
 * of mismatched types and of an oversized exception, and in {@code level-5-pbft} a short NEW-VIEW.
 *
 * <p>A sample of level 6 also has {@link Claims}. It began with {@code first.yaml}, and client 2, named delta, made a claim. A recovery
 * revoked that client, and a change signed by its prehash set {@code keptResultSeconds}. The log also holds requests with spans, a long
 * request signed by its prehash, and, except in those of {@code 406e7bef}, the refusal of a newer client's call. Before the two sessions,
 * the clusters of {@code 406e7bef} moved replica 1 and client 1 to external keys, whose secrets are in the files {@code *.ssh}.
 *
 * <p>A sample of level 7 runs the same service, but had only the two sessions, whose requests have deadlines. In {@code level-7-pbft},
 * all replicas have external keys, and the log holds a view change whose proposals and PREPAREs share signatures. The clusters of
 * {@code 0aec9265} also stored the parcel "proven" between the sessions, and wrote {@code sample.proof} for it.
 *
 * <p>A sample of level 8 also has {@link Invoices}, and the contents that {@link Level8SamplesTest} describes.
 */
@Tag("long")
class ClusterSamplesTest {
    private static final int TIMERS = 6;

    @TempDir
    private Path directory;

    private Supplier<ObjectService> service;
    private Optional<SshAgent> agent = Optional.empty();

    @AfterEach
    void stopAgent() {
        agent.ifPresent(SshAgent::close);
    }

    static List<String> level5() {
        return List.of("level-5-pbft", "level-5-minbft", "52317ae7-pbft", "52317ae7-minbft");
    }

    static List<String> level6() {
        return List.of("level-6-pbft", "level-6-minbft", "406e7bef-pbft", "406e7bef-minbft");
    }

    static List<String> level7() {
        return List.of("level-7-pbft", "level-7-minbft", "0aec9265-pbft", "0aec9265-minbft");
    }

    static Stream<String> samples() {
        List<String> level4 = List.of("level-4-pbft", "level-4-minbft", "84570080-pbft", "84570080-minbft");
        return Stream.of(level4, level5(), level6(), level7(), Level8SamplesTest.samples())
                .flatMap(List::stream);
    }

    @ParameterizedTest
    @MethodSource("samples")
    void allIsThereAndTheWaitingTimersFire(String sample) throws Exception {
        unpack(sample);
        Epoch stored = new ClusterFolder(directory).config().epoch();
        Versions versions = new ClusterFolder(directory).config().versions();
        int raises = versions.awaitsRaise() ? 2 : Versions.newestLevel() - versions.level();
        try (TestCluster cluster = open(directory)) {
            Reminders reminders = ObjectClient.of(Reminders.class, cluster.client(0));
            assertThat(reminders.fired()).containsExactly("state soon for 1", "log soon for 1");
            requireFirstOutcome(cluster, "state", 2);
            requireFirstOutcome(cluster, "log", 4);

            Path export = directory.resolve("journal.jsonl");
            Path again = directory.resolve("again.jsonl");
            int exported = Files.readAllLines(export).size();
            assertThat(reminders.remind(Set.of(), Duration.ZERO)).isEqualTo(5);
            assertThat(run("export-journal", directory, export))
                    .contains(": 1. The next number is " + (exported + 1) + ".");
            run("export-journal", directory, again);
            assertThat(entries(again)).isEqualTo(entries(export));
            run("check-journal", directory, again, Exports.untilItsEnd(again));

            assertThat(fireAll(cluster)).endsWith("state aa for 1", "state b for 1", "log aa for 1", "log b for 1");
            // A replica that had not understood its store would rejoin, and so end the epoch.
            cluster.awaitCaughtUp();
            assertThat(cluster.replicas()).hasSize(cluster.config().n()).allSatisfy(replica -> {
                assertThat(replica.status().rejoining()).isEmpty();
                assertThat(replica.cluster().epoch().number()).isEqualTo(stored.number() + raises);
                assertThat(replica.cluster().epoch().renewals()).isZero();
            });
        }
    }

    @ParameterizedTest
    @MethodSource("samples")
    void theBackupsAreReadAndTheTailIsRestored(String sample) throws Exception {
        unpack(sample);
        assertThat(run("dump-backup", directory.resolve("sample.backup"), "--cluster", directory))
                .contains("state soon for 1", "state aa", "{\"journal\":{\"number\":\"2\"")
                .doesNotContain("log aa");

        Path restored = directory.resolve("restored");
        run("restore", restored, directory.resolve("stores.backup"), "--from", directory);
        assertThat(new ClusterFolder(restored).config().versions().level())
                .isEqualTo(Level8SamplesTest.samples().contains(sample) ? 8 : Versions.newestLevel());
        try (TestCluster cluster = open(restored)) {
            assertThat(fireAll(cluster)).contains("log soon for 1", "state aa for 1", "log aa for 1");
        }
    }

    /** The decision refuses the last call, and names the digest of the resulting state. */
    @ParameterizedTest
    @MethodSource("samples")
    void aDecisionOfVersion2IsCarriedOut(String sample) throws Exception {
        unpack(sample);
        Path decision = directory.resolve("sample.decision");
        assertThat(decision).content(ISO_8859_1).contains("quorate-decision 2");
        Files.delete(new ClusterFolder(directory).administratorKey(0)); // So that no other decision can be signed.

        assertThat(run("recover", directory, directory.resolve("stores.backup"), decision))
                .contains("The decision is carried out");
    }

    /** The stored decision names the sample's ports, so this test makes one with the same terms for ports that are free. */
    @ParameterizedTest
    @MethodSource("samples")
    void aPendingDecisionTakesEffectBeforeTheRaise(String sample) throws Exception {
        unpack(sample);
        Properties terms = new Properties();
        terms.load(new StringReader(Files.readString(directory.resolve("sample.decision"), ISO_8859_1)
                .split("\n\n", 2)[0]));
        try (TestCluster cluster =
                TestCluster.of(service).folder(directory).manualStart().open()) {
            run(
                    "recover",
                    directory,
                    directory.resolve("stores.backup"),
                    "--refuse",
                    terms.get("refuse"),
                    "--accept-changes",
                    terms.get("changes"));
            long next = cluster.config().epoch().number() + 1;
            cluster.startAll();
            cluster.await("the decision's epoch", () -> cluster.config().epoch().number() == next);
            raiseAndKill(cluster);

            Reminders reminders = ObjectClient.of(Reminders.class, cluster.client(0));
            assertThat(reminders.fired()).containsExactly("state soon for 1", "log soon for 1");
            assertThat(reminders.remind(Set.of(), Duration.ZERO))
                    .as("one call fewer")
                    .isEqualTo(4);
        }
    }

    @ParameterizedTest
    @MethodSource("level5")
    void grownTypesTimerOwnersAndJournalBoundsAreKept(String sample) throws Exception {
        unpack(sample);
        Parcel plain = new Parcel(Parcels.Size.LARGE, Optional.empty(), new Parcels.Shop("corner"));
        Parcel grown = new Parcel(Parcels.Size.MEDIUM, Optional.of(9L), new Parcels.Locker(7));
        try (TestCluster cluster = open(directory)) {
            Parcels parcels = ObjectClient.of(Parcels.class, cluster.client(0));
            assertThat(parcels.find("early")).contains(plain);
            for (String session : List.of("state", "log")) {
                assertThat(parcels.find(session)).contains(grown);
                assertThat(repeating(cluster, session + " send").send(session, grown))
                        .isEqualTo(grown);
                assertThatExceptionOfType(Parcels.Lost.class)
                        .isThrownBy(() -> repeating(cluster, session + " trace").trace(3))
                        .satisfies(lost -> assertThat(lost.report).hasSize(3));
            }
            assertThat(parcels.sent()).containsExactly(plain, plain, plain, grown, plain, grown);

            cluster.awaitCaughtUp();
            TimerSource timers = cluster.service(0).timerSource().orElseThrow();
            Timer moved = timers.earliest().orElseThrow();
            assertThat(moved.client()).isEqualTo(new ClientId(1));
            assertThat(timers.ownerOf(moved)).isEqualTo(new ClientId(0));

            cluster.advance(Reminders.CENTURY.dividedBy(2));
            parcels.send("late", plain); // With the default bounds, this call would remove old entries.
            assertThat(Journal.read(cluster.client(0), 0).get().missed()).isZero();
        }
    }

    /** Replicas compare only the names that both have, so a later release may add some. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theDeclarationsStayTheSame(int version) throws IOException {
        unpack("level-5-pbft");
        Properties stored = new Properties();
        stored.load(new StringReader(Files.readString(directory.resolve("declarations-" + version + ".properties"))));
        assertThat(Map.<Object, Object>copyOf(service.get().declarations(version)))
                .containsAllEntriesOf(stored);
    }

    @ParameterizedTest
    @MethodSource("level5")
    void allEvidenceFollowsFromTheFirstConfiguration(String sample) throws Exception {
        unpack(sample);
        ClusterFolder folder = new ClusterFolder(directory);
        Path first = directory.resolve("first.yaml");
        Path export = directory.resolve("journal.jsonl");
        Path history = folder.historyDirectory();
        assertThat(run("check-receipt", first, directory.resolve("log.receipt"), "--no-strict"))
                .contains("log aa");
        assertThat(run("check-journal", first, export, "--history", history, "--no-strict"))
                .contains("\"verified\": \"22\"");
        assertThat(run("check-journal", directory, export, "--no-strict")).contains("\"verified\": \"22\"");

        ClusterConfig config = ClusterConfig.load(first);
        for (int epoch = 1; epoch <= folder.config().epoch().number(); epoch++) {
            byte[] change = Files.readAllBytes(history.resolve("epoch-" + epoch + ".change"));
            config = SignedChange.decode(Bytes.wrap(change)).verify(config);
        }
        assertThat(config.replicas()).isEqualTo(folder.config().replicas());
    }

    @ParameterizedTest
    @CsvSource({"level-5-pbft, true", "level-5-minbft, true", "level-5-pbft, false"})
    void aTimerOfLevel5KeepsItsNameOnlyAfterTheRaiseAlsoAtAReplicaThatWasAway(String sample, boolean isRaised)
            throws Exception {
        unpack(sample);
        try (TestCluster cluster = start(directory)) {
            cluster.kill(2);
            if (isRaised) {
                OldLevels.raiseIfAwaited(cluster);
            }
            cluster.change(change -> change.removeClient(new ClientId(1)));
            cluster.change(change -> change.limit(Limit.PIPELINE_DEPTH, 4));
            cluster.start(2);
            OldLevels.raiseIfAwaited(cluster);
            cluster.awaitCaughtUp();
            long end = Journal.read(cluster.client(0), 0).get().end();

            fireAll(cluster);

            assertThat(Journal.read(cluster.client(0), end).get().entries())
                    .filteredOn(entry -> entry.client().value() == 1)
                    .isNotEmpty()
                    .allSatisfy(entry -> assertThat(entry.clientName())
                            .isEqualTo(isRaised ? Optional.of("acme") : Optional.empty()));
            cluster.awaitCaughtUp();
        }
    }

    /** Below level 6, a configuration does not show whether a recovery has ended the receipt's epoch. */
    @ParameterizedTest
    @ValueSource(strings = {"level-4-pbft", "level-4-minbft"})
    void aLaterConfigurationOfLevel4LeavesADoubtAboutAReceipt(String sample) throws Exception {
        unpack(sample);
        Path receipt = directory.resolve("log.receipt");
        try (TestCluster cluster = start(directory)) {
            cluster.change(change -> change.limit(Limit.PIPELINE_DEPTH, 3));
        }
        Path later = Files.copy(new ClusterFolder(directory).configFile(), directory.resolve("later.yaml"));

        Process script = new ProcessBuilder(
                        Python.with("ecdsa, yaml"),
                        "../../docs/examples/check_receipt.py",
                        later.toString(),
                        receipt.toString(),
                        "--no-strict")
                .redirectErrorStream(true)
                .start();

        assertThat(new String(script.getInputStream().readAllBytes(), UTF_8))
                .startsWith("warning: the receipt may have been undone");
        assertThat(script.waitFor()).isZero();
        assertThat(run("check-receipt", later, receipt, "--no-strict")).contains("may have been undone", "log aa");
    }

    @ParameterizedTest
    @MethodSource("level6")
    void aRevokedClientsTimerKeepsItsName(String sample) throws Exception {
        unpack(sample);
        try (TestCluster cluster = open(directory)) {
            assertThat(cluster.config().clientNamed("delta")).isEmpty();
            fireAll(cluster);
            assertThat(ObjectClient.of(Claims.class, cluster.client(0)).owner()).isEqualTo("delta");
        }
    }

    @ParameterizedTest
    @MethodSource("level6")
    void theChainTheRecoveryAndAPrehashedChangeVerify(String sample) throws Exception {
        unpack(sample);
        ClusterFolder folder = new ClusterFolder(directory);
        Path export = directory.resolve("journal.jsonl");
        assertThat(folder.configFile()).content().contains("recoveries:");
        assertThat(run("check-journal", directory, export, Exports.untilItsEnd(export)))
                .contains("\"recoveredEpochs\": [\"0\"]");
        assertThat(run("check-receipt", directory, directory.resolve("log.receipt"), "--journal", export))
                .contains("log aa");

        ClusterConfig recovered =
                ClusterConfig.load(folder.configurationsDirectory().resolve("epoch-1.yaml"));
        SignedChange change = SignedChange.decode(
                Bytes.wrap(Files.readAllBytes(folder.historyDirectory().resolve("epoch-2.change"))));
        assertThat(change.bytesToSign(recovered).length())
                .isLessThan(change.configuration().length());
        assertThat(change.verify(recovered).limits().get(Limit.KEPT_RESULT_SECONDS))
                .isEqualTo(3600);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0aec9265-pbft", "0aec9265-minbft"})
    void theProofTheExportAndTheReceiptVerify(String sample) throws Exception {
        unpack(sample);
        Path export = directory.resolve("journal.jsonl");
        assertThat(run("check-proof", directory, directory.resolve("sample.proof")))
                .contains("proven", "MEDIUM");
        assertThat(run("check-journal", directory, export, Exports.untilItsEnd(export)))
                .contains("\"verified\": \"7\"");
        assertThat(run("check-receipt", directory, directory.resolve("log.receipt"), "--journal", export))
                .contains("log aa");
    }

    /** With replica 0 stopped, every quorum needs the external key of replica 1. */
    @ParameterizedTest
    @ValueSource(strings = {"406e7bef-pbft", "406e7bef-minbft"})
    void externalKeysSignAndTheExportContinuesAtTheNewestLevel(String sample) throws Exception {
        unpack(sample);
        Path export = directory.resolve("journal.jsonl");
        String stored = Files.readString(export);
        try (TestCluster cluster = start(directory)) {
            cluster.kill(0);
            OldLevels.raiseToNewest(cluster);
            requireFirstOutcome(cluster, "log", 4);
            assertThat(ObjectClient.of(Reminders.class, cluster.client(1)).remind(Set.of(), Duration.ZERO))
                    .isEqualTo(5);
            run("export-journal", directory, export);
        }
        assertThat(export).content().startsWith(stored);
        assertThat(run("check-journal", directory, export, Exports.untilItsEnd(export)))
                .contains("\"verified\": \"9\"");
    }

    private static Parcels repeating(TestCluster cluster, String key) {
        return ObjectClient.of(Parcels.class, new CallKey(key).on(cluster.client(1)));
    }

    /** Repeats a session's call: with its set in another form, and then exactly, which yields the first receipt. */
    private void requireFirstOutcome(TestCluster cluster, String session, int result) throws Exception {
        Set<String> subjects = Set.of(session + " aa", session + " b");
        BftClient repeating = new CallKey(session).on(cluster.client(1));
        assertThat(ObjectClient.of(Reminders.class, repeating).remind(subjects, Reminders.CENTURY))
                .isEqualTo(result);

        List<Receipt> receipts = new CopyOnWriteArrayList<>();
        ObjectClient.of(Reminders.class, Receipt.collecting(repeating, receipts::add))
                .remind(new TreeSet<>(subjects), Reminders.CENTURY);
        ExecutedCall first =
                Receipt.read(directory.resolve(session + ".receipt")).check(cluster.config());
        assertThat(receipts.get(0).check(cluster.config()))
                .extracting(ExecutedCall::position, ExecutedCall::time, ExecutedCall::clientName, ExecutedCall::value)
                .containsExactly(first.position(), first.time(), first.clientName(), first.value());
        assertThat(first.clientName()).contains("acme");
    }

    private static List<String> fireAll(TestCluster cluster) {
        Reminders reminders = ObjectClient.of(Reminders.class, cluster.client(0));
        cluster.advance(Reminders.CENTURY.plusDays(3650)); // This machine's clock may be behind the sample's.
        cluster.await("all timers to fire", () -> reminders.fired().size() == TIMERS);
        return reminders.fired();
    }

    /** The lines of an export without their receipts, and without the epoch in which they were exported. */
    private static String entries(Path export) throws IOException {
        return ExportJournalTest.readable(Files.readString(export)).replaceAll("\"exportEpoch\":\"\\d+\"", "");
    }

    /** Returns the cluster after it has been raised to the newest level, was killed, and has started again. */
    private TestCluster open(Path folder) {
        TestCluster cluster = start(folder);
        try {
            raiseAndKill(cluster);
            return cluster;
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    private static void raiseAndKill(TestCluster cluster) {
        OldLevels.raiseToNewest(cluster);
        cluster.killAll();
        cluster.startAll();
    }

    private TestCluster start(Path folder) {
        return TestCluster.of(service).folder(folder).open();
    }

    private String run(Object... args) {
        return runWith(service, 0, args);
    }

    /** Returns the output of an operator's command, which must end with that exit code. */
    static String runWith(Supplier<? extends ReplicatedService> service, int exitCode, Object... args) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        int ended = OneLineErrors.in(
                        OperatorCommand.addTo(new CommandLine(CommandLine.Model.CommandSpec.create()), service))
                .setOut(out)
                .setErr(out)
                .execute(Stream.of(args).map(String::valueOf).toArray(String[]::new));
        assertThat(ended).as("%s", text).isEqualTo(exitCode);
        return text.toString();
    }

    private void unpack(String sample) throws IOException {
        if (Level8SamplesTest.samples().contains(sample)) {
            service = Invoices::service;
        } else if (level6().contains(sample) || level7().contains(sample)) {
            service = Claims::service;
        } else {
            service = level5().contains(sample) ? Parcels::service : Reminders::service;
        }
        List<String> withExternalKeys = unzip(sample, directory);
        if (!withExternalKeys.isEmpty()) {
            startAgentFor(withExternalKeys);
        }
    }

    /** Returns the members that have external keys. */
    static List<String> unzip(String sample, Path directory) throws IOException {
        List<String> withExternalKeys = new ArrayList<>();
        try (InputStream resource = ClusterSamplesTest.class.getResourceAsStream("/clusters/" + sample + ".zip");
                ZipInputStream in = new ZipInputStream(resource)) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(in, file);
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
                if (entry.getName().endsWith(".ssh")) {
                    withExternalKeys.add(entry.getName().replace(".ssh", ""));
                }
            }
        }
        return withExternalKeys;
    }

    private void startAgentFor(List<String> members) throws IOException {
        SshAgent started = SshAgent.start(directory.resolve("agent"));
        agent = Optional.of(started);
        for (String member : members) {
            started.add(directory.resolve(member + ".ssh"));
            Path key = directory.resolve(member + ".key");
            Files.writeString(key, Files.readString(key).replace("ssh-agent:#" + member, started.reference(member)));
        }
    }
}
