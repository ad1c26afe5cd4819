package dev.quorate.operator.cli;

import java.time.Duration;
import picocli.CommandLine.Model.CommandSpec;

/** Waits for replicas that have just started, or are still behind the last change, and shows the reason. */
public final class Waiting {
    private static final long PAUSE_MILLIS = 500;

    private final Progress progress;
    private final long deadline;
    private String shown = "";

    public Waiting(CommandSpec spec, Duration longest) {
        this.deadline = System.nanoTime() + longest.toNanos();
        this.progress = new Progress(spec);
    }

    /** Pauses before the next attempt. Returns false at once if the time is up. */
    public boolean pause(String reason) throws InterruptedException {
        if (System.nanoTime() - deadline >= 0) {
            return false;
        }
        if (!reason.equals(shown)) {
            shown = reason;
            progress.say("waiting: " + reason);
        }
        Thread.sleep(PAUSE_MILLIS);
        return true;
    }

    /** Says how the wait has ended, if its reason was shown. */
    public void succeeded(String outcome) {
        if (!shown.isEmpty()) {
            progress.say("done: " + outcome);
        }
    }

    public void end() {
        shown = "";
        progress.end();
    }
}
