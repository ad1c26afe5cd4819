package dev.quorate.usig.testkit;

import static org.junit.jupiter.api.Assumptions.abort;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.IssuedUi;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigDurability;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigVerifier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Creates, opens, crashes and cleans up the USIGs of one test. */
public final class Workbench {
    private static final int SHORTEST_LOOP = 8;

    private final UsigContract contract;
    private final Path folder;
    private final List<UsigContext> contexts = new ArrayList<>();
    private final List<Usig> opened = new ArrayList<>();
    private final List<OtherProcess> processes = new ArrayList<>();
    private final List<String> unchecked = new ArrayList<>();
    private final Bytes clusterId;
    private int directories;

    Workbench(UsigContract contract, Path folder) {
        this.contract = contract;
        this.folder = folder;
        byte[] id = new byte[16];
        new SecureRandom().nextBytes(id);
        this.clusterId = Bytes.wrap(id);
    }

    UsigProvider provider() {
        return contract.provider();
    }

    /** A context whose directory does not exist. */
    UsigContext nowhere() {
        int number = directories++;
        return new UsigContext(folder.resolve("usig-" + number), contract.settings()).forReplica(clusterId, number);
    }

    OtherProcess otherProcess(UsigContext context) throws IOException {
        OtherProcess process = new OtherProcess(provider().name(), context, folder);
        processes.add(process);
        return process;
    }

    /** Records a property that the contract could not check, for the {@link UncheckedReport}. */
    void notChecked(String what) {
        unchecked.add(what);
    }

    /** Skips a test that applies to this USIG, but cannot run. */
    void skipUnless(boolean canRun, String whatIsUnchecked) {
        if (!canRun) {
            notChecked(whatIsUnchecked);
            abort("not checked: " + whatIsUnchecked);
        }
    }

    List<String> unchecked() {
        return unchecked;
    }

    /** The USIGs of a cluster of so many replicas, ready to be opened. */
    List<UsigContext> cluster(int replicas) throws Exception {
        List<UsigContext> cluster =
                Stream.generate(this::nowhere).limit(replicas).toList();
        provider().initAll(cluster);
        for (UsigContext context : cluster) {
            start(context);
        }
        return cluster;
    }

    UsigContext usig() throws Exception {
        return cluster(1).get(0);
    }

    void start(UsigContext context) throws Exception {
        contexts.add(context);
        contract.start(context);
    }

    void stop(UsigContext context) throws Exception {
        contract.stop(context);
    }

    Usig open(UsigContext context) throws IOException {
        return open(context, Optional.empty());
    }

    Usig open(UsigContext context, Optional<KnownCounter> known) throws IOException {
        Usig usig = provider().open(context, known);
        opened.add(usig);
        return usig;
    }

    /** Closes a USIG and opens it again, with the knowledge of a log that has everything. */
    Usig reopen(UsigContext context, Usig usig) throws IOException {
        Optional<KnownCounter> known = known(usig);
        usig.close();
        return open(context, known);
    }

    /** Crashes a USIG; returns where it is to be opened. */
    UsigContext crash(UsigContext context) throws Exception {
        UsigContext after = contract.crash(context);
        contexts.add(after);
        return after;
    }

    // The next four skip the test if the contract's hook of that name is not overridden.

    UsigContext losePower(UsigContext context) throws Exception {
        Optional<UsigContext> after = contract.losePower(context);
        skipUnless(
                after.isPresent(),
                "that the counter survives a power loss. A write that is not synced, as with synchronous_commit=off, goes unnoticed. Override losePower");
        contexts.add(after.get());
        return after.get();
    }

    void cutOffAfter(UsigContext context, int steps) throws Exception {
        skipUnless(
                contract.cutOffAfter(context, steps),
                "that no counter is reused or skipped when a call fails halfway. Override cutOffAfter");
    }

    void removeDevice(UsigContext context) throws Exception {
        skipUnless(
                contract.removeDevice(context),
                "that a missing device is reported, and stops the USIG. Override removeDevice");
    }

    void clearDevice(UsigContext context) throws Exception {
        skipUnless(contract.clearDevice(context), "that a cleared device never starts over. Override clearDevice");
    }

    void afterDiskLoss(UsigContext context, UsigContext peer) throws Exception {
        contract.afterDiskLoss(context, peer);
    }

    boolean survivesPowerLoss() {
        return contract.survivesPowerLoss();
    }

    /** Caps {@code wanted} at the number of identifiers that a loop may create. */
    int loop(int wanted) {
        return Math.min(wanted, Math.max(SHORTEST_LOOP, contract.maxUisInALoop()));
    }

    /** The counter as a complete log knows it. */
    static Optional<KnownCounter> known(Usig usig) {
        return Optional.of(new KnownCounter(usig.identity().epoch(), usig.lastCounter()));
    }

    UsigVerifier verifier(UsigContext context, UsigIdentity identity) throws IOException {
        return provider().verifier(context, identity);
    }

    /** That of the USIG that was opened last. */
    UsigDurability durability() {
        return opened.getLast().durability();
    }

    int damagedPlaces() {
        return contract.damagedPlaces();
    }

    /** A message that differs from all others. */
    static Digest message(long number) {
        return Digest.sha256(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    /** Creates identifiers for messages that are numbered like the counters. Confirms only what it must to make room. */
    static List<IssuedUi> create(Usig usig, int count) throws IOException {
        List<IssuedUi> created = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (isFull(usig)) {
                usig.confirm(usig.lastCounter() - usig.maxUnconfirmed() + 1);
            }
            Digest message = message(usig.lastCounter() + 1);
            UniqueIdentifier ui = usig.createUi(message);
            created.add(new IssuedUi(message, ui));
        }
        return created;
    }

    static boolean isFull(Usig usig) {
        return usig.lastCounter() - usig.lastConfirmed() >= usig.maxUnconfirmed();
    }

    /** Confirms {@code counter}, and returns what is confirmed now. That is more if {@link #create} had to make room. */
    static int confirm(Usig usig, long counter) throws IOException {
        long confirmed = Math.max(counter, usig.lastCounter() - usig.maxUnconfirmed());
        usig.confirm(confirmed);
        return Math.toIntExact(confirmed);
    }

    /** The same replica's context with a copy of its directory, as it is now. */
    UsigContext copyOf(UsigContext context) throws IOException {
        Path directory = context.directory();
        Path copy = nowhere().directory();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.toList()) {
                Path to = copy.resolve(directory.relativize(path));
                if (Files.isDirectory(path)) {
                    Files.createDirectories(to);
                } else if (Files.isRegularFile(path)) {
                    Files.copy(path, to, java.nio.file.StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
        }
        return new UsigContext(copy, context.settings(), context.clusterId(), context.replica());
    }

    static void closeQuietly(Usig usig) {
        try {
            usig.close();
        } catch (IOException e) {
            // It has crashed or failed: there is nothing left to close.
        }
    }

    /** Closes and stops everything, also after a failure in between. */
    void close() throws Exception {
        processes.forEach(OtherProcess::close);
        opened.forEach(Workbench::closeQuietly);
        for (UsigContext context : contexts) {
            contract.stop(context);
        }
    }
}
