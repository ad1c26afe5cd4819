package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.junit.ports.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Types the commands of a guide, with real values in the place of its placeholders. */
final class GuideTerminal implements AutoCloseable {
    static final String RECEIPT_SCRIPT = "../../docs/examples/check_receipt.py";

    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w*)\n(.*?)^```$");
    private static final Pattern FINGERPRINT = Pattern.compile("(\\p{XDigit}{4}-){9}\\p{XDigit}{4}");

    private final Map<String, String> meanings = new HashMap<>();
    private final List<Process> replicas = new ArrayList<>();

    /** The lines of the guides' blocks that name no language. */
    static List<String> commands(String... guides) throws IOException {
        List<String> commands = new ArrayList<>();
        for (String guide : guides) {
            blocks(guide, "").forEach(block -> commands.addAll(block.lines().toList()));
        }
        return commands;
    }

    static List<String> blocks(String guide, String language) throws IOException {
        return BLOCK.matcher(Files.readString(Path.of("../../docs/operate", guide)))
                .results()
                .filter(block -> block.group(1).equals(language))
                .map(block -> block.group(2))
                .toList();
    }

    /** Says what a word of the guide stands for, also before a slash. */
    void define(String word, Object meaning) {
        meanings.put(word, meaning.toString());
    }

    /** The arguments of a command. The name on a card stays as it is. */
    String[] arguments(String command) {
        String[] words = command.split(" ");
        assertThat(words[0]).isEqualTo("kv");
        String[] arguments = Arrays.stream(words).skip(1).map(this::meaning).toArray(String[]::new);
        if (words[1].equals("card")) {
            arguments[2] = words[3];
        }
        return arguments;
    }

    private String meaning(String word) {
        if (word.startsWith("10.0.")) {
            return meanings.computeIfAbsent(word, inTheGuide -> Ports.address());
        }
        String first = word.split("/", -1)[0];
        return meanings.getOrDefault(first, first) + word.substring(first.length());
    }

    /** Runs a command, and remembers the fingerprint that it prints. */
    String type(int exitCode, String command) {
        Cli.Ended ended = Cli.run(arguments(command));
        assertThat(ended.exitCode()).as("%s: %s", command, ended).isEqualTo(exitCode);
        FINGERPRINT.matcher(ended.out()).results().findFirst().ifPresent(found -> define("FINGERPRINT", found.group()));
        return ended.out();
    }

    /** Starts a replica in a process of its own, and waits until it listens. */
    Process start(String command) throws IOException {
        Process replica = Cli.start(Stream.concat(Stream.of(arguments(command)), Stream.of("--until-end-of-input"))
                .toArray(String[]::new));
        replicas.add(replica);
        BufferedReader output = replica.inputReader();
        StringBuilder seen = new StringBuilder();
        for (String line = "";
                !line.matches("replica \\d+ listens on .*");
                seen.append(line).append('\n')) {
            line = output.readLine();
            assertThat(line).as("%s: %s", command, seen).isNotNull();
        }
        Thread drain = new Thread(() -> output.lines().forEach(System.out::println));
        drain.setDaemon(true);
        drain.start();
        return replica;
    }

    /** Sends the files that a party needs to join. */
    static void send(Path from, Path to) throws IOException {
        for (String file : List.of("cluster.yaml", "store.properties")) {
            Files.copy(from.resolve(file), to.resolve(file), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    @Override
    public void close() {
        replicas.forEach(replica -> replica.toHandle().destroyForcibly());
        replicas.forEach(replica -> replica.onExit().join());
    }
}
