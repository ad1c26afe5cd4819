package dev.quorate.benchmark.compare;

import dev.quorate.operator.cli.CliException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * One process of a cluster, as Linux sees it.
 *
 * @param trace the file in which {@link SyncTracer} lists the process's syncs, if it traces them
 */
public record Member(long pid, Path trace) {
    /** Linux keeps only 15 characters of a thread's name. */
    private static final Pattern COMPILERS = Pattern.compile("CompilerThre");

    /** Counted from the end of the process's name in /proc/PID/stat. */
    private static final int UTIME_FIELD = 12;

    private static final long NANOS_PER_TICK = 10_000_000;
    private static final int MAX_ATTEMPTS = 100;

    /** What a process has used since its start. */
    public record Usage(Map<Path, Long> nanosByThread, long syncs) {
        public long nanosSince(Usage earlier) {
            return nanosByThread.entrySet().stream()
                    .mapToLong(thread -> thread.getValue() - earlier.nanosByThread.getOrDefault(thread.getKey(), 0L))
                    .sum();
        }
    }

    /** A process that is not traced. */
    public static Member of(long pid) {
        return new Member(pid, Path.of("/dev/null"));
    }

    public static List<Usage> usageOf(List<Member> members) throws IOException {
        List<Usage> usage = new ArrayList<>();
        for (Member member : members) {
            usage.add(member.usage());
        }
        return usage;
    }

    /** The CPU time of each member. */
    public static LongStream nanosBetween(List<Usage> before, List<Usage> after) {
        return IntStream.range(0, after.size())
                .mapToLong(member -> after.get(member).nanosSince(before.get(member)));
    }

    /** Leaves out Java's compilers, whose work ends in a process that runs for long. */
    public Usage usage() throws IOException {
        return new Usage(nanosByThread(pid, COMPILERS), SyncTracer.count(trace));
    }

    /** Includes its child processes, also those that have ended. Exact to a clock tick for each running process. */
    public Usage usageWithChildren() throws IOException {
        long ticks = sumWithChildren(
                "stat",
                stat -> Stream.of(stat.substring(stat.lastIndexOf(") ")).split(" ", -1))
                        .skip(UTIME_FIELD)
                        .limit(4) // utime, stime, cutime and cstime
                        .mapToLong(Long::parseLong)
                        .sum());
        return new Usage(Map.of(Path.of("/proc/" + pid), ticks * NANOS_PER_TICK), 0);
    }

    /** What it and its child processes have caused to be written to disks since its start. */
    public long bytesWritten() throws IOException {
        return sumWithChildren("io", text -> valueOf("write_bytes:", text));
    }

    /** The proportional set size of it and its child processes, in which the memory that they share counts once. */
    public long residentBytes() throws IOException {
        return sumWithChildren("smaps_rollup", text -> valueOf("Pss:", text) << 10);
    }

    private static long valueOf(String label, String text) {
        return text.lines()
                .filter(line -> line.startsWith(label))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    /** Linux adds the counters of a child that has ended to its parent's. If that happens meanwhile, this begins again. */
    private long sumWithChildren(String file, ToLongFunction<String> figure) throws IOException {
        for (int attempt = 1; ; attempt++) {
            List<Long> family = family();
            try {
                long sum = 0;
                for (long process : family) {
                    sum += figure.applyAsLong(Files.readString(Path.of("/proc/" + process, file)));
                }
                if (family.equals(family())) {
                    return sum;
                }
            } catch (IOException e) {
                if (attempt >= MAX_ATTEMPTS) {
                    throw CliException.failure(
                            "cannot read the counters of a server (" + e + "). In a container, do not run this as root",
                            e);
                }
                LockSupport.parkNanos(NANOS_PER_TICK);
            }
        }
    }

    private List<Long> family() {
        Stream<ProcessHandle> children = ProcessHandle.of(pid).stream().flatMap(ProcessHandle::children);
        return Stream.concat(Stream.of(pid), children.map(ProcessHandle::pid)).toList();
    }

    /** The CPU time of any process, without Java's compilers and the threads whose names contain the pattern. */
    static Usage usageWithout(long pid, String pattern) throws IOException {
        return new Usage(nanosByThread(pid, Pattern.compile(COMPILERS.pattern() + "|" + pattern)), 0);
    }

    public static void requireLinux() {
        if (!Files.exists(Path.of("/proc/self/schedstat"))) {
            throw CliException.mistake("CPU times come from /proc/PID/schedstat: run this on Linux");
        }
    }

    private static Map<Path, Long> nanosByThread(long pid, Pattern excluded) throws IOException {
        Map<Path, Long> nanos = new HashMap<>();
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
            for (Path thread : threads.toList()) {
                try {
                    if (!excluded.matcher(Files.readString(thread.resolve("comm")))
                            .find()) {
                        nanos.put(
                                thread,
                                Long.parseLong(Files.readString(thread.resolve("schedstat"))
                                        .split(" ", 2)[0]));
                    }
                } catch (IOException e) {
                    if (Files.exists(thread)) { // Otherwise the thread has just ended.
                        throw e;
                    }
                }
            }
        }
        return nanos;
    }
}
