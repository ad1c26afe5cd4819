package dev.quorate.operator.cli;

import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;

/** A line that tells how far it has got: overwritten on a terminal, one after the other elsewhere. */
public final class Progress {
    private static final int WIDTH = 78;

    private final PrintWriter err;
    private final boolean isOnTerminal;
    private final boolean isSilent;
    private boolean lineIsOpen;
    private String lastLine = "";

    /** Tells it on standard error. */
    public Progress(CommandSpec command) {
        this(command, false);
    }

    /** For a command that cron runs, which mails all output: tells nothing unless standard error is a terminal. */
    public static Progress onTerminalOnly(CommandSpec command) {
        return new Progress(command, !Program.of(command).isOnTerminal());
    }

    private Progress(CommandSpec command, boolean isSilent) {
        this.isSilent = isSilent;
        this.err = command.commandLine().getErr();
        this.isOnTerminal = Program.of(command).isOnTerminal();
    }

    public void say(String text) {
        if (isOnTerminal) {
            String line = text.length() > WIDTH ? text.substring(0, WIDTH) : text;
            err.print("\r" + line + " ".repeat(WIDTH - line.length()));
            lineIsOpen = true;
        } else if (!isSilent && !text.equals(lastLine)) {
            lastLine = text;
            err.println(text);
        }
        err.flush();
    }

    /** For work that reports every small step: says one of them now and then, and none if the work is soon done. */
    public Consumer<String> throttled() {
        long pauseNanos = TimeUnit.MILLISECONDS.toNanos(isOnTerminal ? 200 : 2000);
        AtomicLong last = new AtomicLong(System.nanoTime());
        return text -> {
            if (System.nanoTime() - last.get() >= pauseNanos) {
                last.set(System.nanoTime());
                say(text);
            }
        };
    }

    /** Removes the line from a terminal, so that something else can be printed. */
    public void end() {
        if (lineIsOpen) {
            err.print("\r" + " ".repeat(WIDTH) + "\r");
            err.flush();
            lineIsOpen = false;
        }
    }
}
