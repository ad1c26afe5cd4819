package dev.quorate.usig.isolated;

import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.testkit.UsigContract;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;

/** The contract, each USIG behind its socket. What needs processes of their own is in {@link KillTest}. */
@Tag("long")
class IsolatedUsigTest extends UsigContract {
    private final Map<Path, UsigServer> servers = new ConcurrentHashMap<>();

    @Override
    protected UsigProvider provider() {
        return new IsolatedUsigProvider();
    }

    @Override
    protected void start(UsigContext context) throws IOException {
        Path directory = context.directory();
        UsigServer server = new UsigServer(
                new ServedUsig(directory),
                directory.resolve(IsolatedUsigProvider.SOCKET_FILE),
                PosixFilePermissions.fromString("rw-------"));
        servers.put(directory, server);
        new Thread(() -> serve(server)).start();
    }

    @Override
    protected void stop(UsigContext context) throws IOException {
        UsigServer server = servers.remove(context.directory());
        if (server != null) {
            server.close();
        }
    }

    @Override
    protected UsigContext crash(UsigContext context) throws Exception {
        UsigContext after = super.crash(context);
        start(after);
        return after;
    }

    @Override
    protected boolean removeDevice(UsigContext context) throws IOException {
        stop(context);
        return true;
    }

    @Override
    protected int damagedPlaces() {
        return 16;
    }

    private static void serve(UsigServer server) {
        try {
            server.run();
        } catch (IOException e) {
            // The USIG has failed, which its client has been told.
        }
    }
}
