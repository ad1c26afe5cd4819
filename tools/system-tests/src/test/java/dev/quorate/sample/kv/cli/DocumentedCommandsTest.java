package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;

/** The commands in the documentation exist, with their options: of the store, the simulator, and the isolated USIG. */
class DocumentedCommandsTest {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent().getParent();
    /** On a line of its own, or in a sentence; up to a comment. */
    private static final Pattern COMMAND = Pattern.compile(
            "(?:^|`|java -jar )(?:[a-z/-]+/)?(kv|simulate|usig-isolated.jar) ([^`#\n]+)(?:#.*)?(?:`|$)",
            Pattern.MULTILINE);

    private static final Map<String, Function<String, CommandLine>> PROGRAMS = Map.of(
            "kv", DocumentedCommandsTest::kv,
            "simulate", arguments -> new CommandLine(new dev.quorate.simulator.cli.Main()),
            "usig-isolated.jar", arguments -> new CommandLine(new dev.quorate.usig.isolated.Main()));

    @Test
    void everyCommandIsUnderstood() throws IOException {
        List<String> misunderstood = new ArrayList<>();
        int understood = 0;
        for (Path page : pages()) {
            String text = Files.readString(page).replaceAll("\\\\\n +", "");
            for (MatchResult command : COMMAND.matcher(text).results().toList()) {
                if (isUnderstood(command.group(1), command.group(2))) {
                    understood++;
                } else {
                    misunderstood.add(page + ": " + command.group());
                }
            }
        }
        assertThat(misunderstood).isEmpty();
        assertThat(understood).isGreaterThan(20);
    }

    private static CommandLine kv(String arguments) {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        return Main.commandsFor(nowhere, nowhere, arguments.split(" ", 2));
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(Stream.of(ROOT.resolve("README.md")), docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList();
        }
    }

    private static boolean isUnderstood(String program, String arguments) {
        if (arguments.contains("[")) {
            return true; // It describes several commands.
        }
        CommandLine parser = PROGRAMS.get(program).apply(arguments);
        try {
            parser.parseArgs(arguments
                    .replaceAll("\\bN\\b", "0")
                    .replaceAll(" \\| .*", "")
                    .replace("PUBLIC", "00")
                    .replace("IDENTITY", "00")
                    .replace("FINGERPRINT", "0".repeat(40))
                    .strip()
                    .split(" +"));
            return true;
        } catch (MissingParameterException e) {
            return true; // A sentence may name a command without all that it needs.
        } catch (CommandLine.ParameterException e) {
            return false;
        }
    }
}
