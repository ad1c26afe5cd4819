package dev.quorate.sample.kv.cli.local;

import java.io.IOException;
import java.util.List;

/** Keeps child processes from outliving this one. A shell waits for the end of its input, which also comes after {@code kill -9}. */
public final class Children {
    private Children() {}

    /** Starts a command that reads no input, and is killed when this process ends. */
    public static Process start(ProcessBuilder builder) throws IOException {
        return signalledAtEnd(builder, "KILL").start();
    }

    /** Changes a command that reads no input, so that it gets the signal when its input is closed or this process ends. */
    public static ProcessBuilder signalledAtEnd(ProcessBuilder builder, String signal) {
        String script = "exec 3<&0; (read -r line <&3; kill -s " + signal + " $$) >/dev/null 2>&1 & exec \"$@\"";
        builder.command().addAll(0, List.of("sh", "-c", script, "sh"));
        return builder;
    }

    /** Resumes a paused child when this process ends, so that the child can notice that. */
    static void resumeAtEnd(ProcessHandle child) throws IOException {
        Process waiting = new ProcessBuilder("sh", "-c", "read -r line; kill -s CONT " + child.pid()).start();
        var _ = child.onExit().thenRun(waiting::destroy);
    }
}
