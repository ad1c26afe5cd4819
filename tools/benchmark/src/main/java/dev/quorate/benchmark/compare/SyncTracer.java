package dev.quorate.benchmark.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Counts and delays the syncs of a process and its children with strace. That works alike for Java, and for Go, which bypasses the C library. */
public record SyncTracer(boolean isOn, int delayMillis) {
    public static final SyncTracer OFF = new SyncTracer(false, 0);

    private static final String SYNCS = "fsync,fdatasync,msync";

    /**
     * Each new thread makes one of these calls. Until its first traced call, strace stops a thread at every system call, which would
     * slow down all threads that never sync.
     */
    private static final String THREAD_STARTS = "set_robust_list,sigaltstack";

    /** Throws if this needs strace, and there is none. */
    public void requireProgram() throws InterruptedException {
        if (isOn) {
            CompareCommand.version("strace", "strace");
        }
    }

    /** Like {@link #prefix(Path)}, for syncs that are only delayed. */
    public List<String> prefix() {
        return prefix(Path.of("/dev/null"));
    }

    /** The words before a command. With -D, the command keeps the process id, and strace ends with it. */
    List<String> prefix(Path trace) {
        List<String> words = new ArrayList<>();
        if (isOn) {
            words.addAll(List.of("strace", "-D", "-f", "-qq", "--seccomp-bpf", "-o", trace.toString()));
            words.addAll(List.of("-esignal=none", "-etrace=" + SYNCS + "," + THREAD_STARTS));
            if (delayMillis > 0) {
                words.add("-einject=" + SYNCS + ":delay_enter=" + 1000 * delayMillis);
            }
        }
        return words;
    }

    /** The syncs so far; 0 for a process that is not traced. */
    static long count(Path trace) throws IOException {
        if (!Files.exists(trace)) {
            return 0;
        }
        try (Stream<String> lines = Files.lines(trace)) {
            return lines.filter(line -> line.contains("sync(")).count();
        }
    }
}
