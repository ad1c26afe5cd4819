package dev.quorate.testing;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A real ssh-agent in a process of its own. A test that starts one is skipped if OpenSSH is not installed. */
public final class SshAgent implements AutoCloseable {
    private final Path folder;
    private final List<Path> keys = new ArrayList<>();
    private Process process;

    private SshAgent(Path folder) {
        this.folder = folder.toAbsolutePath();
    }

    /** Starts an agent whose socket and key files are in {@code folder}. The socket's path may have about 100 bytes. */
    public static SshAgent start(Path folder) throws IOException {
        SshAgent agent = new SshAgent(Files.createDirectories(folder));
        agent.restart();
        return agent;
    }

    public Path socket() {
        return folder.resolve("socket");
    }

    /** Adds a new Ed25519 key, and returns its reference. */
    public String newKey(String comment) throws IOException {
        return newKey(comment, "ed25519");
    }

    public String newKey(String comment, String type) throws IOException {
        Path file = folder.resolve("key-" + keys.size());
        run("ssh-keygen", "-q", "-t", type, "-N", "", "-C", comment, "-f", file.toString());
        run("ssh-add", file.toString());
        keys.add(file);
        return "ssh-agent:" + socket() + "#" + comment;
    }

    /** Leaves requests unanswered until the agent restarts. */
    public void hang() throws IOException {
        run("sh", "-c", "kill -STOP " + process.pid());
    }

    /** Starts a new process with the same socket and keys. */
    public void restart() throws IOException {
        close();
        Files.deleteIfExists(socket());
        process = command("ssh-agent", "-D", "-a", socket().toString())
                .redirectOutput(folder.resolve("log").toFile())
                .start();
        Patience.eventually().ignoreExceptions().until(() -> {
            SocketChannel.open(UnixDomainSocketAddress.of(socket())).close();
            return true;
        });
        for (Path key : keys) {
            run("ssh-add", key.toString());
        }
    }

    /** Runs a program that can reach this agent, and returns its output. */
    public String run(String program, String... arguments) throws IOException {
        Process child = command(program, arguments).start();
        String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (child.onExit().join().exitValue() != 0) {
            throw new IOException(program + " failed: " + output);
        }
        return output;
    }

    private ProcessBuilder command(String program, String... arguments) {
        ProcessBuilder command = new ProcessBuilder(Programs.find(program, "openssh-client")).redirectErrorStream(true);
        command.command().addAll(List.of(arguments));
        command.environment().put("SSH_AUTH_SOCK", socket().toString());
        return command;
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }
}
