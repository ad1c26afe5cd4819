package dev.quorate.testing;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A real ssh-agent in a process of its own. A test that starts one is skipped if OpenSSH is not installed. */
public final class SshAgent implements AutoCloseable {
    private final Path folder;
    private final List<Path> keys = new ArrayList<>();
    private final Optional<SoftHsm> token;
    private Process process;

    private SshAgent(Path folder, Optional<SoftHsm> token) {
        this.folder = folder.toAbsolutePath();
        this.token = token;
    }

    /** Starts an agent whose socket and key files are in {@code folder}. The socket's path may have about 100 bytes. */
    public static SshAgent start(Path folder) throws IOException {
        return start(folder, Optional.empty());
    }

    /** Starts an agent with the keys that the token has now. Their labels are the comments. */
    public static SshAgent start(Path folder, SoftHsm token) throws IOException {
        return start(folder, Optional.of(token));
    }

    private static SshAgent start(Path folder, Optional<SoftHsm> token) throws IOException {
        SshAgent agent = new SshAgent(Files.createDirectories(folder), token);
        try {
            agent.restart();
            return agent;
        } catch (IOException | RuntimeException e) {
            agent.close();
            throw e;
        }
    }

    /** Writes a script to {@code folder}, and returns the variables with which OpenSSH gets every passphrase or PIN from it. */
    public static Map<String, String> answerPrompts(Path folder, String answer) throws IOException {
        Path script =
                Files.writeString(folder.toAbsolutePath().resolve("askpass"), "#!/bin/sh\necho '" + answer + "'\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        return Map.of("SSH_ASKPASS", script.toString(), "SSH_ASKPASS_REQUIRE", "force");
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
        add(file);
        return reference(comment);
    }

    /** Adds the key in an OpenSSH file that has no passphrase. */
    public void add(Path file) throws IOException {
        run("ssh-add", file.toString());
        keys.add(file);
    }

    public String reference(String comment) {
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
        ProcessBuilder agent = command("ssh-agent", "-D", "-a", socket().toString());
        if (token.isPresent()) {
            agent.command().add("-P" + token.get().module().toRealPath());
        }
        process = agent.redirectOutput(folder.resolve("log").toFile()).start();
        Patience.eventually().ignoreExceptions().until(() -> {
            SocketChannel.open(UnixDomainSocketAddress.of(socket())).close();
            return true;
        });
        if (token.isPresent()) {
            run("ssh-add", "-s", token.get().module().toString());
        }
        for (Path key : keys) {
            run("ssh-add", key.toString());
        }
    }

    /** Runs a program that can reach this agent, and returns its output. */
    public String run(String program, String... arguments) throws IOException {
        return Programs.run(command(program, arguments));
    }

    private ProcessBuilder command(String program, String... arguments) {
        ProcessBuilder command = new ProcessBuilder(Programs.find(program, "openssh-client")).redirectErrorStream(true);
        command.command().addAll(List.of(arguments));
        command.environment().put("SSH_AUTH_SOCK", socket().toString());
        token.map(SoftHsm::environment).ifPresent(command.environment()::putAll);
        return command;
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }
}
