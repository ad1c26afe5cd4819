package dev.quorate.project.soak;

import dev.quorate.core.map.ChangeHistory;
import dev.quorate.core.storage.DiskUse;
import io.netty.util.internal.PlatformDependent;
import java.io.File;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.util.introspection.FieldSupport;

/** What a member takes of its machine, and whether that grows. Only Linux tells. */
final class Footprints {
    /** The system property with the directory of a member. */
    static final String HOME = "soak.home";

    static final int LEAST_SAMPLES = 6;

    private static final String PREFIX = "footprint ";

    /** RocksDB deletes its write-ahead log when the write buffer of this size is full. See {@code docs/operate/disk-space.md}. */
    private static final long WRITE_BUFFER_BYTES = 128L << 20;

    /** @param slack the growth that proves no leak */
    private record Resource(String name, long slack, ToLongFunction<ChangeHistory> use) {}

    private static final List<Resource> RESOURCES = List.of(
            new Resource("threads", 4, history -> new File("/proc/self/task").list().length),
            new Resource("descriptors", 8, history -> new File("/proc/self/fd").list().length),
            new Resource("heap in KiB", 4 << 10, history -> liveHeapBeside(history) >> 10),
            new Resource("direct memory in KiB", 8 << 10, history -> directMemory() >> 10),
            new Resource("disk in KiB", 32 << 10, history -> diskBesideWriteAheadLog() >> 10));

    private Footprints() {}

    /** A line for the log. */
    static String ofThisProcess(ChangeHistory history) {
        return RESOURCES.stream()
                .map(resource -> " " + resource.use().applyAsLong(history))
                .collect(Collectors.joining("", PREFIX + ProcessHandle.current().pid(), ""));
    }

    /**
     * Leaves out the change history, up to its bound. A state transfer empties it, and it takes minutes to fill again. That would look
     * like a leak, or hide one. The history's weight only approximates its size on the heap. The slack covers the difference.
     */
    private static long liveHeapBeside(ChangeHistory history) {
        System.gc();
        long live = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
        // Read after the collection, so that a state transfer in between makes a peak, not a trough.
        long changes = FieldSupport.extraction().fieldValue("bytes", Long.class, history);
        return live - Math.min(changes, ChangeHistory.MAX_BYTES);
    }

    private static long directMemory() {
        return Math.max(0, PlatformDependent.usedDirectMemory())
                + ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                        .sum();
    }

    /**
     * Leaves out RocksDB's current write-ahead log, up to its bound. On a slow machine, the write buffer takes the whole soak to fill.
     * The log's growth would look like a leak, or hide one. Older logs count, but a soak without a flush has none.
     */
    private static long diskBesideWriteAheadLog() {
        Path home = Path.of(System.getProperty(HOME));
        long used = DiskUse.of(home).orElseThrow().usedBytes();
        // Read after the total, so that a flush in between makes a peak, not a trough.
        long current = filesIn(home.toFile())
                .filter(file -> file.getName().matches("\\d+\\.log"))
                .max(Comparator.comparing(File::getName))
                .map(File::length)
                .orElse(0L);
        return used - Math.min(current, WRITE_BUFFER_BYTES);
    }

    /** Unlike {@code Files.walk}, this does not fail if a file is deleted meanwhile. */
    private static Stream<File> filesIn(File tree) {
        File[] children = tree.listFiles();
        return children == null ? Stream.of(tree) : Stream.of(children).flatMap(Footprints::filesIn);
    }

    /**
     * Judges the first process in a member's log. Use rises and falls with checkpoints and compactions, whereas a leak lifts its
     * troughs. So this compares the least use in the last two thirds of the process's life; the first third is warm-up.
     */
    static void judge(String member, List<String> log, Findings findings) {
        List<String[]> samples = log.stream()
                .filter(line -> line.startsWith(PREFIX))
                .map(line -> line.substring(PREFIX.length()).split(" ", -1))
                .toList();
        List<String[]> life = samples.stream()
                .filter(sample -> sample[0].equals(samples.get(0)[0]))
                .toList();
        if (life.size() < LEAST_SAMPLES) {
            findings.add(member + " has too few footprints", life.size());
            return;
        }
        for (int i = 0; i < RESOURCES.size(); i++) {
            int column = i + 1;
            List<Long> troughs = troughs(life.stream().map(sample -> Long.valueOf(sample[column])));
            Resource resource = RESOURCES.get(i);
            Findings.say(member + ", " + resource.name() + ": " + troughs);
            findings.require(
                    troughs.get(2) <= troughs.get(1) + resource.slack(), member + " leaks " + resource.name(), troughs);
        }
    }

    private static List<Long> troughs(Stream<Long> samples) {
        List<Long> all = samples.toList();
        return IntStream.range(0, 3)
                .mapToObj(third -> Collections.min(all.subList(third * all.size() / 3, (third + 1) * all.size() / 3)))
                .toList();
    }
}
