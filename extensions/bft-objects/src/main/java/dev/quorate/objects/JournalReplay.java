package dev.quorate.objects;

import dev.quorate.core.AgreedValues;
import dev.quorate.core.CallKey;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Operation;
import dev.quorate.core.map.FailedAssertionException;
import dev.quorate.core.service.LogText;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.plugin.Plugins;
import dev.quorate.objects.hosting.JournalRecorder;
import dev.quorate.objects.journal.JournalEntry;
import dev.quorate.objects.journal.store.CallInputs;
import dev.quorate.objects.journal.store.EntryBytes;
import dev.quorate.objects.journal.store.ExportFormat;
import dev.quorate.objects.journal.store.JournalHead;
import dev.quorate.objects.journal.store.JournalStore;
import dev.quorate.objects.journal.store.StoredEntry;
import dev.quorate.objects.local.LocalHost;
import dev.quorate.objects.local.ProgressLog;
import dev.quorate.objects.table.Index;
import dev.quorate.objects.table.Layout;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Applies an export's calls and timers to a backup's state, on the caller's thread, and compares each result with the journal's.
 * Between steps, read the state through the {@link LocalClient}. After a {@link ReplayException}, the replay takes no further step.
 * Not thread-safe.
 *
 * <pre>{@code
 * try (LocalClient client = LocalClient.open(backup, service); JournalReplay replay = client.replay(export)) {
 *     replay.runTo(4711);
 *     long before = ObjectClient.of(Accounts.class, client).balance("ann");
 *     replay.step();
 * }
 * }</pre>
 */
public final class JournalReplay implements Closeable {
    private static final int SHOWN_WHOLE = 80;
    private static final List<String> RESULT_MEMBERS =
            List.of("outcome", "result", "resultBytes", "exception", "reason");

    private final LocalHost host;
    private final ObjectService service;
    private final ProgressLog progress = new ProgressLog();
    private final ExportFormat.Cursor export;
    private final boolean isReconfigured;

    /** The end of the backup's own journal. Only a test's call moves that, even if it is sent as a read. */
    private final long first;

    private long next;
    private Digest link;

    /** Null until the replay has stopped. */
    private ReplayException stop;

    JournalReplay(LocalHost host, ClusterConfig config, Path file) throws IOException {
        if (!(ForwardingService.unwrap(host.service) instanceof ObjectService objects)
                || objects.objects().recorder().rules().in(host.version).isEmpty()) {
            throw new IllegalStateException(
                    "a replay needs an ObjectService that had a journal in the backup's service version, "
                            + host.version + ": see withJournal");
        }
        JournalHead head = new JournalStore(objects.state()).head();
        this.host = host;
        this.service = objects;
        this.first = head.end();
        this.next = first;
        this.link = head.link();
        this.export = Plugins.of(ExportFormat.class)
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException("add bft-operator to the test's dependencies, which reads exports"))
                .open(file, config.clusterId(), progress);
        this.isReconfigured = export.epoch() > config.epoch().number();
    }

    /** Returns the number of the entry that {@link #step} applies next. */
    public long next() {
        return next;
    }

    /** Returns whether the export has further entries. */
    public boolean hasNext() {
        return next < export.end();
    }

    /** Applies the entries before this one. Throws an {@link IllegalArgumentException} if the state already includes it. */
    public void runTo(long number) {
        if (number < next) {
            throw new IllegalArgumentException("the state already includes the entries before " + next
                    + ": open a backup from before entry " + number);
        }
        while (next < number) {
            step();
        }
    }

    /** Applies all remaining entries. */
    public void runToEnd() {
        if (export.end() < next) {
            throw stopped("the export is older than the backup. Run export-journal again", null);
        }
        runTo(export.end());
    }

    /**
     * Applies one entry, after any migration that preceded it, and returns it.
     *
     * @throws ReplayException if the entry cannot be applied, or its result differs. In the second case, the call has run
     */
    public JournalEntry step() {
        synchronized (host) {
            StoredEntry entry = read();
            progress.accept("replaying entry " + next + " of " + export.end());
            try {
                apply(entry.content(), CallInputs.decode(entry.inputs()));
            } catch (ReplayException e) {
                throw e;
            } catch (Exception | Error e) {
                throw stopped(e.toString(), e);
            }
            link = entry.link();
            next++;
            return entry.content();
        }
    }

    private StoredEntry read() {
        host.requireOpen();
        if (stop != null) {
            throw stop;
        } else if (host.hasLeftJournal
                || new JournalStore(service.state()).head().end() != first) {
            throw stopped(
                    "the test has changed the state or the time. Between steps, call only @ReadOnly methods", null);
        } else if (!hasNext()) {
            throw stopped("the export ends before it. Run export-journal again", null);
        }
        try {
            StoredEntry entry = export.read(next);
            if (!entry.previous().equals(link)) {
                throw stopped(
                        "the export does not continue the backup's journal. Use files from the same side of a recovery",
                        null);
            }
            return entry;
        } catch (IOException e) {
            throw stopped(e.getMessage(), e);
        }
    }

    /** A call that was overruled, or whose arguments were never read, has run no method. */
    private void apply(JournalEntry entry, CallInputs inputs) throws Exception {
        host.follow(entry);
        Operation operation = host.asServiceSees(Operation.of(
                        entry.client(),
                        entry.position(),
                        entry.isTimer() ? timerKey(entry) : entry.operation(),
                        host.rules)
                .inBatch(new AgreedValues(entry.time(), Bytes.EMPTY, inputs.prediction()), inputs.index()));
        if (entry.isTimer()) {
            if (!service.timers().isDue(operation)) {
                throw stopped(describe(entry) + " fired, but this code has no such timer due", null);
            }
            service.timers().remove(operation);
        }
        if (!inputs.isOverruled() && !operation.bytes().isEmpty()) {
            execute(entry, operation, inputs.randomSeed());
        } else {
            host.afterOperation();
        }
        // The entry decides, because the level may have been raised after the backup.
        if (inputs.isRetried() && entry.outcome() != CallKey.Outcome.Kind.RETURNED) {
            service.timers().retry(operation);
        }
    }

    private Bytes timerKey(JournalEntry timer) {
        if (timer.operation().isEmpty()) {
            return timer.unread();
        }
        Optional<Index<?, ?, ?>> index = service.objects().tables().indexes().named(timer.method());
        if (index.isPresent()) {
            return index.get().stateKey();
        }
        Layout<?, ?> field = service.objects()
                .tables()
                .named(timer.method())
                .orElseThrow(() -> stopped("this code has no timers named " + timer.method(), null))
                .layout();
        return field.keyFromValue(timer.operation()
                .last(timer.operation().length() - JournalRecorder.headOf(field).length()));
    }

    private void execute(JournalEntry recorded, Operation operation, long seed) {
        List<EntryBytes> made = new ArrayList<>();
        Throwable thrown = null;
        long limitReads = service.objects().agreed().limitReads();
        service.objects().recorder().divert(Optional.of(made::add));
        service.objects().agreed().useSeed(OptionalLong.of(seed));
        try {
            service.execute(operation);
        } catch (Exception e) {
            thrown = e instanceof FailedAssertionException failed ? failed.error() : e;
        } finally {
            service.objects().recorder().divert(Optional.empty());
            service.objects().agreed().useSeed(OptionalLong.empty());
        }
        host.afterOperation(); // Throws if the disk has failed, so that the code is not blamed.
        if (made.isEmpty()) {
            throw stopped(describe(recorded) + " is @ReadOnly in this code", thrown);
        } else if (isReconfigured
                && !host.hasStatedLimits
                && service.objects().agreed().limitReads() > limitReads) {
            throw stopped(
                    "call client.setLimit first, to repeat a change or to confirm a value: " + describe(recorded)
                            + " reads the limits, and the cluster was reconfigured after the backup",
                    thrown);
        }
        Map<String, Object> before = resultOf(recorded);
        Map<String, Object> now = resultOf(made.get(0).decode(next).content());
        if (!before.equals(now)) {
            throw stopped(describe(recorded) + contrast("", before, now), thrown);
        }
    }

    /** Narrows long values down to the first part in which they differ. */
    private static String contrast(String path, Object before, Object now) {
        Map<String, Object> parts = partsOf(before);
        Map<String, Object> others = partsOf(now);
        if (!parts.isEmpty()
                && parts.keySet().equals(others.keySet())
                && shown(before).length() > SHOWN_WHOLE) {
            String name = parts.keySet().stream()
                    .filter(each -> !Objects.equals(parts.get(each), others.get(each)))
                    .findFirst()
                    .orElseThrow();
            return contrast(path + name, parts.get(name), others.get(name));
        }
        return " gave " + shown(before) + (path.isEmpty() ? "" : " in " + shown(path.substring(1))) + ", but now gives "
                + shown(now);
    }

    private static Map<String, Object> partsOf(Object value) {
        Map<String, Object> parts = new LinkedHashMap<>();
        if (value instanceof Map<?, ?> members) {
            members.forEach((name, member) -> parts.put("." + name, member));
        } else if (value instanceof List<?> elements) {
            elements.forEach(element -> parts.put("[" + parts.size() + "]", element));
        }
        return parts;
    }

    private ReplayException stopped(String problem, Throwable cause) {
        stop = new ReplayException(next, problem, cause);
        return stop;
    }

    /** Decoded, because a reply's bytes also depend on the types that its client had. */
    private static Map<String, Object> resultOf(JournalEntry entry) {
        Map<String, Object> members = DecodedCall.of(entry).toMap();
        members.keySet().retainAll(RESULT_MEMBERS);
        return members;
    }

    private static String describe(JournalEntry entry) {
        return shown(entry.method() + DecodedCall.of(entry).arguments().orElse(List.of())) + " by " + entry.client()
                + " at " + entry.time();
    }

    private static String shown(Object value) {
        return LogText.of(String.valueOf(value));
    }

    /** Closes the export. The client stays open. */
    @Override
    public void close() throws IOException {
        export.close();
    }
}
