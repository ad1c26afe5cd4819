package dev.quorate.usig.isolated;

import dev.quorate.crypto.threads.Schedulers;
import dev.quorate.usig.UsigIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code usig-isolated serve}. */
@Command(
        name = "serve",
        description = {
            "Serve the USIG in DIR in the foreground, until Ctrl-C or SIGTERM.",
            "Serves one client at a time. It is safe to kill at any time, and resumes where it stopped."
        })
final class ServeCommand implements Callable<Integer> {
    private static final long INSPECTION_MILLIS = 1000;

    @Spec
    private CommandSpec spec;

    @Mixin
    private UsigChoice choice;

    @Option(
            names = "--socket",
            paramLabel = "FILE",
            description = "The socket to listen on (default: " + IsolatedUsigProvider.SOCKET_FILE
                    + " in DIR). Its directory must exist, and the path is limited to about 80 characters.")
    private Path socket;

    @Option(names = "--group", description = "Let the socket's group connect as well, not only this user.")
    private boolean group;

    /** A process that is killed cannot end its children; they notice by this that it is gone. */
    @Option(names = "--until-end-of-input", hidden = true)
    private boolean untilEndOfInput;

    @Override
    public Integer call() throws IOException {
        Path where = socket != null ? socket : choice.directory().resolve(IsolatedUsigProvider.SOCKET_FILE);
        ServedUsig usig = new ServedUsig(choice.directory());
        UsigServer server;
        try {
            server = new UsigServer(usig, where, PosixFilePermissions.fromString(group ? "rw-rw----" : "rw-------"));
        } catch (IOException | RuntimeException e) {
            usig.close();
            throw e;
        }
        // Said before it serves: afterwards the USIG belongs to the client.
        UsigIdentity identity = usig.get().identity();
        // Scripts wait for this line, so it keeps calling the generation an epoch.
        String ready =
                "USIG epoch " + identity.epoch() + " at counter " + usig.get().lastCounter() + " listens on " + where;
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server)));
        if (untilEndOfInput) {
            Schedulers.runAtEndOf(System.in, "end-of-input", () -> System.exit(0));
        }
        spec.commandLine().getOut().println(ready);
        keepInspecting(server);
        server.run();
        return 0;
    }

    /** An idle USIG writes nothing, and so would not notice that its directory is gone. */
    private static void keepInspecting(UsigServer server) {
        Schedulers.runAside("usig-files", () -> {
            try {
                while (server.inspect()) {
                    Thread.sleep(INSPECTION_MILLIS);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private static void stop(UsigServer server) {
        try {
            server.close();
            // The exit code of a signal would say that something went wrong.
            Runtime.getRuntime().halt(server.hasFailed() ? 1 : 0);
        } catch (IOException e) {
            // The counter is safe all the same: every value was synced before it was given out.
            Runtime.getRuntime().halt(1);
        }
    }
}
