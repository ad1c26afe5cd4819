package dev.quorate.benchmark.compare;

import dev.quorate.operator.cli.CliException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    /** What a process has used since its start. */
    public record Usage(Map<Path, Long> nanosByThread, long syncs) {
        long nanosSince(Usage earlier) {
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

    /** What it has caused to be written to disks since its start. */
    public long bytesWritten() throws IOException {
        return Files.readAllLines(Path.of("/proc/" + pid + "/io")).stream()
                .filter(line -> line.startsWith("write_bytes: "))
                .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
                .sum();
    }

    /** Leaves out Java's compilers, whose work ends in a process that runs for long. */
    Usage usage() throws IOException {
        return new Usage(nanosByThread(pid, COMPILERS), SyncTracer.count(trace));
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
