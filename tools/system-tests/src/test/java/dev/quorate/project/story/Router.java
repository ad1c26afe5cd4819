package dev.quorate.project.story;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.testing.Python;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A process that delays and drops the packets between its devices {@code port0}, {@code port1} and so on. */
final class Router implements AutoCloseable {
    private static final String SCRIPT = "src/test/resources/dev/quorate/project/story/router.py";

    private final Process process;

    /** Whether this process may make tun devices. */
    static boolean isAvailable() {
        try {
            new RandomAccessFile("/dev/net/tun", "r").close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Returns once the devices exist.
     *
     * @param enter what precedes a command in the router's namespace
     * @param delay in each direction
     * @param loss the share of packets to drop
     */
    Router(List<String> enter, int ports, Duration delay, double loss) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(enter);
        command.addAll(List.of(Python.with("fcntl"), SCRIPT, "" + ports, "" + delay.toMillis(), "" + loss));
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        lostPackets();
    }

    long lostPackets() throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        String answer = process.inputReader(UTF_8).readLine();
        if (answer == null) {
            throw new IOException("the router has ended");
        }
        return Long.parseLong(answer);
    }

    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        process.onExit().join();
    }
}
