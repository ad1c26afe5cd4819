package dev.quorate.benchmark.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One process of a cluster, as Linux sees it.
 *
 * @param trace the file in which {@link SyncTracer} lists the process's syncs, if it traces them
 */
record Member(long pid, Path trace) {
    /** What a process has used since its start. */
    record Usage(Map<Path, Long> nanosByThread, long syncs) {
        long nanosSince(Usage earlier) {
            return nanosByThread.entrySet().stream()
                    .mapToLong(thread -> thread.getValue() - earlier.nanosByThread.getOrDefault(thread.getKey(), 0L))
                    .sum();
        }
    }

    /** Leaves out Java's compilers, whose work ends in a process that runs for long. */
    Usage usage() throws IOException {
        Map<Path, Long> nanos = new HashMap<>();
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
            for (Path thread : threads.toList()) {
                try {
                    if (!Files.readString(thread.resolve("comm")).contains("CompilerThre")) {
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
        return new Usage(nanos, SyncTracer.count(trace));
    }
}
