package dev.quorate.operator.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Versions;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.journal.store.CallInputs;
import dev.quorate.objects.journal.store.JournalHead;
import dev.quorate.objects.journal.store.StoredEntry;
import dev.quorate.operator.Depot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Draws a cluster's history from a seed, and has a {@link Forger} try the threats in docs/internals/journal-format.md. All true crates hold
 * lead, and the forger wants gold.
 */
class ForgedEvidenceTest {
    private static final String JOURNAL = "check-journal";
    private static final String RECEIPT = "check-receipt";
    private static final String STRICT = "--strict";

    private enum Step {
        GROW,
        SHRINK,
        ROTATE,
        RECOVER
    }

    /** Genuine evidence of a call that a recovery has dropped. */
    private record Undone(Path receipt, Path export) {}

    @TempDir
    private Path dir;

    private final List<Receipt> receipts = new ArrayList<>();
    private final List<Undone> undone = new ArrayList<>();
    private Random random;
    private PlayedCluster cluster;
    private Auditor auditor;
    private Forger forger;
    private ClusterFolder today;
    private Path archive;
    private List<StoredEntry> entries;
    private SignedHead head;

    static Stream<Arguments> seeds() {
        return IntStream.range(0, Integer.getInteger("quorate.test.histories", 8))
                .mapToObj(seed -> Arguments.of(seed, seed % 2 == 0 ? Protocol.PBFT : Protocol.MINBFT));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("long")
    void noForgeryPassesAStrictCheck(int seed, Protocol protocol) throws Exception {
        random = new Random(new SplittableRandom(seed).nextLong());
        List<Step> steps = new ArrayList<>(List.of(Step.values()));
        random.ints(random.nextInt(3), 0, steps.size()).forEach(i -> steps.add(Step.values()[i]));
        Collections.shuffle(steps, random);
        live(protocol, 4 + random.nextInt(3), steps);

        editUnderTheTrueHead();
        omitEntries();
        guessAWithheldEntry();
        alterAReceipt();
        for (Undone call : undone) {
            refuse(RECEIPT, call.receipt());
            refuse(JOURNAL, call.export());
            confirm(2, call.receipt(), archive);
            confirm(2, call.receipt(), call.export());
        }
        for (int epoch = 0; epoch <= cluster.epoch(); epoch++) {
            signWithStolenKeys(epoch);
            forgeAHistory(epoch);
        }
        signForAnEndedEpoch();
        hideBehindAGap();
        passOffUnchainedEntries(protocol);
        auditor.repeatInPython();
    }

    @Test
    void eachRuleStopsItsForgeryInAShortHistory() throws Exception {
        random = new Random(0);
        live(Protocol.MINBFT, 3, List.of(Step.RECOVER, Step.ROTATE));
        editUnderTheTrueHead();
        signForAnEndedEpoch();
    }

    // --- the true history

    private void live(Protocol protocol, int n, List<Step> steps) throws Exception {
        cluster = new PlayedCluster(Depot::service, protocol, n, Versions.newestLevel());
        auditor = new Auditor(dir);
        archive = dir.resolve("archive");
        for (Step step : steps) {
            work();
            switch (step) {
                case GROW -> grow();
                case SHRINK -> shrink();
                case ROTATE -> rotate();
                case RECOVER -> recover();
            }
        }
        work();
        beginAudit();
        check(0, "", JOURNAL, archive);
        check(0, "", JOURNAL, forger.file("rewritten", forger.run(Forger.chain(entries), head)));
        check(
                0,
                "",
                RECEIPT,
                forger.file("newest", receipts.get(receipts.size() - 1).encode()));
    }

    private Receipt store() throws Exception {
        List<Receipt> given = new ArrayList<>();
        ObjectClient.of(Depot.class, Receipt.collecting(cluster, given::add))
                .store(
                        new Depot.Place(Depot.Hall.EAST, (int) cluster.position()),
                        new Depot.Crate("lead", random.nextInt(1000)));
        return given.get(0);
    }

    private void work() throws Exception {
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            receipts.add(store());
        }
        cluster.export(archive);
    }

    private void grow() {
        int f = cluster.cluster().f();
        while (cluster.cluster().f() == f) {
            cluster.grow();
        }
    }

    /** May reach f = 0 in PBFT. */
    private void shrink() {
        if (cluster.cluster().n() > 3) {
            cluster.enter(ClusterChange.of(cluster.cluster())
                    .removeReplica(
                            new ReplicaId(random.nextInt(cluster.cluster().n())))
                    .next());
        }
    }

    /** Retires more than f keys, so that the forger can sign for this epoch. */
    private void rotate() {
        List<ReplicaInfo> replicas = new ArrayList<>(cluster.cluster().replicas());
        Collections.shuffle(replicas, random);
        ClusterChange change = ClusterChange.of(cluster.cluster());
        replicas.subList(0, 1 + random.nextInt(cluster.cluster().f(), replicas.size()))
                .forEach(replica -> change.replicaKey(replica.id(), cluster.newKey()));
        cluster.enter(change.next());
    }

    /** Checks at once, because a later rotation would refuse the undone evidence for its keys alone. */
    private void recover() throws Exception {
        long checkpoint = cluster.position();
        Undone call = new Undone(
                Files.writeString(dir.resolve("undone-receipt-" + checkpoint), store().toText()),
                cluster.export(dir.resolve("undone-export-" + checkpoint)));
        undone.add(call);
        cluster.recover(checkpoint);
        today = cluster.save(dir);
        Path decision = today.historyDirectory().resolve("epoch-" + cluster.epoch() + ".decision");
        check(0, "", JOURNAL, Files.copy(archive, dir.resolve("kept-" + checkpoint)), "--decision", decision);
        for (String command : List.of(RECEIPT, JOURNAL)) {
            Path file = command.equals(RECEIPT) ? call.receipt() : call.export();
            check(2, "may have been undone", command, file);
            auditor.expect(2, "has withdrawn", command, today.configFile(), file, history());
            auditor.expect(2, "has withdrawn", command, today.configFile(), file, "--decision", decision);
        }
    }

    private void beginAudit() throws Exception {
        today = cluster.save(dir);
        forger = new Forger(cluster, random, dir);
        entries = JournalExporter.read(cluster, 0).entries();
        head = readHead();
    }

    private SignedHead readHead() throws Exception {
        return SignedHead.in(cluster.readWithReceipt(JournalHead.CALL.toArray()).join())
                .orElseThrow();
    }

    // --- forgeries without keys

    private List<ExportLine.Entry> edited(Consumer<List<StoredEntry>> edit) {
        List<StoredEntry> copy = new ArrayList<>(entries);
        edit.accept(copy);
        return Forger.chain(copy);
    }

    private void editUnderTheTrueHead() throws Exception {
        int at = random.nextInt(entries.size() - 1);
        StoredEntry gold = Forger.gilded(entries.get(at));
        List<ExportLine.Entry> changed = edited(all -> all.set(at, gold));
        refuseUnderHead("changed", "chain is broken", changed);
        refuseUnderHead("reordered", "chain is broken", edited(all -> Collections.swap(all, at, at + 1)));
        refuseUnderHead("added", "no head vouches", edited(all -> all.add(gold)));
        refuseUnderHead("dropped", "ends early", edited(all -> all.remove(at)));

        // The next entry keeps its true digest, so only the link ties it to the false one.
        List<ExportLine.Entry> spliced = Forger.chain(entries);
        spliced.set(at, changed.get(at));
        spliced.set(at + 1, new ExportLine.Disclosed(entries.get(at + 1), true));
        refuseUnderHead("before-raw", "chain is broken", spliced);
        spliced.set(at + 1, ExportLine.Disclosed.of(entries.get(at + 1)).withheld());
        refuseUnderHead("before-withheld", "chain is broken", spliced);
    }

    private void omitEntries() throws Exception {
        int at = 1 + random.nextInt(entries.size() - 1);
        List<ExportLine> lines = new ArrayList<>(Forger.chain(entries));
        Instant time = entries.get(at).content().time();
        check(
                5,
                "",
                JOURNAL,
                forger.file("no-beginning", forger.run(lines.subList(at, lines.size()), head)),
                "--from",
                time);
        check(5, "", JOURNAL, auditor.redact(archive, "--withhold", "" + at), "--from", time);
        check(0, "", JOURNAL, auditor.redact(archive, "--from", time.toString()), "--from", time);
        lines.set(
                at,
                new ExportLine.Withheld(
                        at,
                        time.minusMillis(1),
                        entries.get(at).previous(),
                        entries.get(at).bytes().digest()));
        refuseUnderHead("backdated", "chain is broken", lines);
        lines.set(at, new ExportLine.Marker(at, 1));
        refuseUnderHead("said-to-be-expired", "still had it", lines);
        refuseUnderHead(
                "all-said-to-be-expired",
                "still had it",
                List.of(new ExportLine.Marker(lines.size() - 1L, lines.size())));
        Path later = cluster.export(Files.copy(archive, dir.resolve("later")));
        check(0, "", JOURNAL, later, "--until", cluster.now());
        check(2, "before the period was over", JOURNAL, archive, "--until", cluster.now());
    }

    /** A right guess still needs the salt, which no other line has. */
    private void guessAWithheldEntry() throws Exception {
        int at = random.nextInt(entries.size());
        assertThat(entries.stream()
                        .map(entry -> CallInputs.decode(entry.inputs()).salt()))
                .doesNotHaveDuplicates();
        assertThat(auditor.redact(archive, "--withhold", "" + at))
                .content()
                .doesNotContain(Base64.getEncoder()
                        .encodeToString(entries.get(at).inputs().first(15).toArray()));
    }

    private void alterAReceipt() throws Exception {
        int at = random.nextInt(receipts.size());
        Path genuine = forger.file("genuine", receipts.get(at).encode());
        confirm(0, genuine, auditor.redact(archive, "--only", "" + at));
        confirm(2, genuine, auditor.redact(archive, "--withhold", "" + at));
        for (Bytes altered : Forger.alterations(receipts.get(at))) {
            Path file = forger.file("altered", altered);
            check(2, "", RECEIPT, file);
            confirm(2, file, archive);
        }
    }

    /** Entries from before level 6 all have the link with which the chain begins. */
    private void passOffUnchainedEntries(Protocol protocol) throws Exception {
        cluster = new PlayedCluster(Depot::service, protocol, 4, 5);
        store();
        cluster.enter(ClusterChange.of(cluster.cluster()).raiseLevel().next());
        store();
        beginAudit();
        auditor.expect(0, "", JOURNAL, today.path(), cluster.export(dir.resolve("upgraded")), STRICT);
        ExportLine chained = ExportLine.Disclosed.of(
                JournalExporter.read(cluster, 1).entries().get(0));
        for (boolean isRaw : List.of(true, false)) {
            refuseUnderHead(
                    "unchained",
                    "line 1",
                    List.of(new ExportLine.Disclosed(Forger.gilded(entries.get(0)), isRaw), chained));
        }
    }

    // --- forgeries with stolen keys

    private Path falseReceipt(Forger.Claim claim) throws Exception {
        return forger.file(
                "false-receipt",
                forger.sign(
                                claim,
                                Forger.gilded(entries.get(0).content().operation()),
                                entries.get(0).content().value())
                        .encode());
    }

    private Path falseExport(Forger.Claim claim) throws Exception {
        return forger.file("false-export", forger.run(edited(all -> all.replaceAll(Forger::gilded)), claim));
    }

    private void signWithStolenKeys(int epoch) throws Exception {
        Forger.Claim claim = forger.in(epoch);
        refuse(RECEIPT, falseReceipt(claim));
        refuse(JOURNAL, falseExport(claim));
        refuse(JOURNAL, forger.file("false-page", forger.page(Forger.gilded(entries.get(0)), claim)));
        Forger.Claim repeated = new Forger.Claim(
                cluster.epoch(),
                cluster.position(),
                join(claim.signers(), forger.in(cluster.epoch()).signers()),
                List.of());
        check(2, "", RECEIPT, falseReceipt(repeated));
        check(2, "", JOURNAL, falseExport(repeated));
    }

    private void forgeAHistory(int epoch) throws Exception {
        Forger.Claim claim = forger.usurping(epoch, 1 + (random.nextBoolean() ? epoch : cluster.epoch()));
        Path history = forger.history(claim);
        for (String command : List.of(RECEIPT, JOURNAL)) {
            Path file = command.equals(RECEIPT) ? falseReceipt(claim) : falseExport(claim);
            check(2, "", command, file);
            check(2, "", command, file, "--history", history);
            auditor.expect(2, "", command, today.path(), file, STRICT, "--history", history);
        }
    }

    /** These rules matter to a checker that knows the old keys. Under --strict, one would hide the absence of the other. */
    private void signForAnEndedEpoch() throws Exception {
        int[] lost = IntStream.range(0, cluster.epoch())
                .filter(each -> forger.in(each).signers().size()
                                > cluster.epochs.get(each).f()
                        && cluster.cluster().recoveries().checkpoint(each).isEmpty())
                .toArray();
        int epoch = lost[random.nextInt(lost.length)];
        Path old = PlayedCluster.configuration(today, epoch);
        Forger.Claim last = forger.in(epoch)
                .at(cluster.epochs.get(epoch + 1).epoch().begin().value());
        Forger.Claim beyond = last.at(last.position() + 1);
        auditor.expect(2, "would not suffice", JOURNAL, today.path(), falseExport(last), STRICT);
        auditor.expect(0, "would not suffice", RECEIPT, old, falseReceipt(last), history(), "--no-strict");
        auditor.expect(0, "would not suffice", JOURNAL, old, falseExport(last), history(), "--no-strict");
        auditor.expect(2, "had ended by", RECEIPT, old, falseReceipt(beyond), history());
        auditor.expect(2, "had ended by", JOURNAL, old, falseExport(beyond), history());
    }

    private void hideBehindAGap() throws Exception {
        cluster.advance(Duration.ofDays(2));
        Instant afterGap = cluster.now();
        store();
        store();
        Path fresh = cluster.export(dir.resolve("fresh"));
        check(4, "", JOURNAL, fresh);
        check(0, "", JOURNAL, fresh, "--from", afterGap);
        check(0, "", JOURNAL, cluster.export(Files.copy(archive, dir.resolve("continued"))));

        SignedHead later = readHead();
        long lastExpired = later.content().first() - 1;
        List<ExportLine> retained = new ArrayList<>(List.of(new ExportLine.Marker(lastExpired, lastExpired)));
        JournalExporter.read(cluster, 0).entries().forEach(entry -> retained.add(ExportLine.Disclosed.of(entry)));
        List<String> rest = forger.run(retained, later);
        StoredEntry gold = Forger.gilded(entries.get(0));
        List<ExportLine.Entry> before = Forger.chain(List.of(gold));
        Path unsigned = forger.file("unsigned-before-gap", join(forger.run(before, later), rest));
        auditor.expect(3, "unsigned", JOURNAL, today.configFile(), unsigned, "--no-strict");
        refuse(JOURNAL, unsigned);
        confirm(2, forger.file("first", receipts.get(0).encode()), unsigned);
        for (int epoch = 0; epoch <= cluster.epoch(); epoch++) {
            refuse(JOURNAL, forger.file("run-before-gap", join(forger.run(before, forger.in(epoch)), rest)));
            refuse(JOURNAL, forger.file("page-before-gap", join(forger.page(gold, forger.in(epoch)), rest)));
        }
    }

    // --- strict checks with today's files

    private void check(int exitCode, String phrase, String command, Path file, Object... options) {
        auditor.expect(exitCode, phrase, command, today.configFile(), file, STRICT, List.of(options));
    }

    private void refuse(String command, Path file) {
        check(2, "", command, file, random.nextBoolean() ? history().toArray() : new Object[0]);
        auditor.expect(2, "", command, today.path(), file, STRICT);
    }

    private void refuseUnderHead(String trick, String phrase, List<? extends ExportLine> lines) throws IOException {
        check(2, phrase, JOURNAL, forger.file(trick, forger.run(lines, head)));
    }

    private void confirm(int exitCode, Path receipt, Path export) {
        check(exitCode, "", RECEIPT, receipt, "--journal", export);
    }

    private List<Object> history() {
        return List.of("--history", today.historyDirectory());
    }

    private static <T> List<T> join(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
