package dev.quorate.benchmark.compare;

import dev.quorate.sample.kv.cli.local.Children;
import dev.quorate.sample.kv.cli.local.FreePorts;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A gateway on loopback, which ends when this process does. */
public final class GatewayProcess implements AutoCloseable {
    /** As in the {@code kv} script. */
    private static final List<String> INLINING =
            List.of("-XX:MaxInlineLevel=15", "-XX:InlineSmallCode=2500", "-XX:FreqInlineSize=325");

    private final int port = FreePorts.find(1).getFirst();
    private final Process process;
    private final String token;

    /** Runs the program's command {@code gateway} in a cluster's directory, and waits until it listens. */
    public GatewayProcess(Class<?> program, Path folder) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ReplicaProcess.SCRIPT_OPTIONS);
        command.addAll(INLINING);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), program.getName()));
        command.addAll(List.of("gateway", folder.toString(), "--http", String.valueOf(port)));
        Path log = folder.resolve("gateway.log");
        process = Children.start(new ProcessBuilder(command).redirectError(log.toFile()));
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly, "end-gateway"));
        if (process.inputReader().lines().noneMatch(line -> line.startsWith("The gateway listens"))) {
            throw new IOException("the gateway has not started: " + Files.readString(log));
        }
        token = Files.readString(folder.resolve("gateway.token")).strip();
    }

    public int port() {
        return port;
    }

    public String token() {
        return token;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
