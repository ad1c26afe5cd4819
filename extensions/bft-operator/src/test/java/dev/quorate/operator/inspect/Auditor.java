package dev.quorate.operator.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.Exports;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.testing.Python;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Runs each check in Java at once, and repeats them all with the manual's scripts in one Python process. */
final class Auditor {
    private static final String DRIVER = """
        import contextlib, functools, io, pathlib, sys
        sys.path.insert(0, "../../docs/examples")
        load = functools.cache(lambda name: compile(pathlib.Path(sys.path[0], name).read_bytes(), name, "exec"))
        for line in sys.stdin:
            sys.argv, out, code = line.strip().split("\\t"), io.StringIO(), 0
            with contextlib.redirect_stdout(out), contextlib.redirect_stderr(out):
                try:
                    exec(load(sys.argv[0].replace("-", "_") + ".py"), {"__name__": "__main__"})
                except SystemExit as end:
                    code = end.code
            print(*((2, code) if isinstance(code, str) else (code,)), ascii(out.getvalue()))
        """;

    private record Check(int exitCode, String phrase, List<String> words) {}

    private final List<Check> checks = new ArrayList<>();
    private final Path dir;

    Auditor(Path dir) {
        this.dir = dir;
    }

    /** The command must print the phrase. An argument may be a list of several. A strict period ends with its export by default. */
    void expect(int exitCode, String phrase, String command, Object... arguments) {
        List<String> words = Stream.concat(
                        Stream.of(command),
                        Stream.of(arguments)
                                .flatMap(each -> each instanceof List<?> several ? several.stream() : Stream.of(each))
                                .map(Object::toString))
                .collect(Collectors.toCollection(ArrayList::new));
        if (command.equals("check-journal") && !words.contains("--until") && !words.contains("--no-strict")) {
            words.add(Exports.untilItsEnd(Path.of(words.get(2))));
        }
        expectAsTyped(exitCode, phrase, words);
    }

    void expectAsTyped(int exitCode, String phrase, List<String> words) {
        String command = words.get(0);
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        Object program = command.equals("check-journal") ? new CheckJournalCommand() : new CheckReceiptCommand();
        int ended = OneLineErrors.in(new CommandLine(program))
                .setOut(out)
                .setErr(out)
                .execute(words.stream().skip(1).toArray(String[]::new));
        assertThat(ended + " " + text)
                .as("Java: %s", words)
                .startsWith(exitCode + " ")
                .contains(phrase);
        // The scripts take neither a cluster's directory nor --journal.
        if (!Files.isDirectory(Path.of(words.get(1))) && !words.contains("--journal")) {
            checks.add(new Check(exitCode, phrase, words));
        }
    }

    void expectOfScript(int exitCode, String phrase, String... words) {
        checks.add(new Check(exitCode, phrase, List.of(words)));
    }

    Path redact(Path export, String... options) throws IOException {
        Path copy = Files.createTempDirectory(dir, "redacted").resolve("copy");
        String[] words = Stream.concat(Stream.of(export.toString(), copy.toString()), Stream.of(options))
                .toArray(String[]::new);
        assertThat(new CommandLine(new RedactJournalCommand()).execute(words)).isZero();
        return copy;
    }

    void repeatInPython() throws IOException, InterruptedException {
        Path input = Files.write(
                dir.resolve("checks"),
                checks.stream().map(check -> String.join("\t", check.words())).toList());
        Process python = new ProcessBuilder(Python.with("ecdsa, yaml"), "-B", "-c", DRIVER)
                .redirectInput(input.toFile())
                .redirectErrorStream(true)
                .start();
        String printed = new String(python.getInputStream().readAllBytes(), UTF_8);
        assertThat(python.waitFor()).as("%s", printed).isZero();
        List<String> verdicts = printed.lines().toList();
        assertThat(verdicts).hasSameSizeAs(checks);
        for (int i = 0; i < checks.size(); i++) {
            Check check = checks.get(i);
            assertThat(verdicts.get(i))
                    .as("Python: %s", check.words())
                    .startsWith(check.exitCode() + " ")
                    .contains(check.phrase());
        }
    }
}
