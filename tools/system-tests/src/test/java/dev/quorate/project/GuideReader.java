package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.junit.ports.Ports;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows a page in an empty folder: saves each file that the page shows, types each command into one shell, and compares the output.
 * {@link MavenRepository} stands in for the installation of Quorate.
 */
final class GuideReader implements AutoCloseable {
    /** A block of code, and the name of its file if the sentence before it ends with one. */
    static final Pattern BLOCK = Pattern.compile("(?ms)(?:`([\\w/.]+)`:\n\n)?^```(\\w*)\n(.*?)^```$");

    /** A command goes on in the lines that are indented by four spaces, and in a closing "done". */
    static final String COMMAND = "(.*\n(?:(?:    .*|done)\n)*)";

    private static final Pattern PORT = Pattern.compile("\\b(17000|8400)\\b");
    /** What Java says about its options, what the shell says about killed jobs, and colours. */
    private static final Pattern NOISE =
            Pattern.compile("(?m)^(Picked up |\\w+: line \\d+: +\\d+ (Killed|Terminated)).*\n|\\e\\[[\\d;]*m");

    final Path project;
    /** The same for every page, since one may continue another. */
    private final Map<String, Integer> ports =
            Map.of("17000", firstOfConsecutivePorts(4), "8400", firstOfConsecutivePorts(4));

    private final Path dir;
    private final Process shell;

    GuideReader(Path dir) throws IOException {
        List.of("bash", "mvn", "curl").forEach(Programs::assumeInstalled);
        this.dir = dir;
        project = Files.createDirectory(dir.resolve("project"));
        shell = startShell();
    }

    @Override
    public void close() {
        List<ProcessHandle> started = shell.descendants().toList();
        shell.destroyForcibly().onExit().join();
        started.forEach(ProcessHandle::destroyForcibly);
    }

    void follow(String path) throws IOException {
        String page = PORT.matcher(Sources.read(Sources.ROOT.resolve(path)))
                .replaceAll(port -> String.valueOf(ports.get(port.group())));

        int read = 0;
        for (MatchResult block : BLOCK.matcher(page).results().toList()) {
            if (page.substring(read, block.start()).contains("Press Ctrl-C")) {
                type("kill $trial; wait $trial; ! ls data/*.pid\n");
            }
            read = block.end();
            if (block.group(2).equals("console")) {
                typeAll(block.group(3));
            } else {
                assertThat(block.group(1))
                        .as("the name of the file%n%s", block.group())
                        .isNotNull();
                Files.writeString(project.resolve(block.group(1)), block.group(3));
            }
        }

        assertThat(shell.descendants()).as("what the page leaves running").isEmpty();
    }

    static int firstOfConsecutivePorts(int count) {
        List<Integer> ports = Ports.next(count);
        return ports.get(count - 1) - ports.get(0) == count - 1
                        && ports.equals(ports.stream().sorted().toList())
                ? ports.get(0)
                : firstOfConsecutivePorts(count);
    }

    private Process startShell() throws IOException {
        ProcessBuilder bash = new ProcessBuilder("bash").directory(project.toFile());
        Map<String, String> environment = bash.environment();
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("PATH", Path.of(Programs.JAVA).getParent() + File.pathSeparator + System.getenv("PATH"));
        environment.put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
        environment.remove("MAVEN_ARGS");
        environment.merge(
                "MAVEN_OPTS",
                "-Dmaven.repo.local=" + MavenRepository.create(dir.resolve("repository")),
                (inherited, own) -> inherited + " " + own);
        environment.put("no_proxy", "*");
        return bash.redirectError(dir.resolve("shell.log").toFile()).start();
    }

    private void typeAll(String console) throws IOException {
        for (String step : Sources.groups("(?ms)^\\$ (.*?)(?=^\\$ |\\z)", console)) {
            String command = Sources.groups("\\A" + COMMAND, step).get(0);
            String output = command.contains(" trial ") ? startTrial(command.strip()) : type(command);
            assertThat(output).as("%s%s", command, logs()).matches(pattern(step.substring(command.length())));
            if (command.contains(" init ")) {
                makeClientsPatient(project.resolve("data/cluster.yaml"));
            }
        }
    }

    /** Leaves it running, as in another terminal. Its cluster is made first, to get free ports and patient clients. */
    private String startTrial(String command) throws IOException {
        if (!Files.exists(project.resolve("data"))) {
            type(command.replace(" trial ", " init ") + " --base-port " + ports.get("17000") + "\n");
            makeClientsPatient(project.resolve("data/cluster.yaml"));
        }
        return type(": >trial.log; " + command + " --http " + ports.get("8400") + " >trial.log 2>&1 & trial=$!\n"
                + "until grep -q curl trial.log || ! kill -0 $trial; do sleep 0.2; done; cat trial.log\n");
    }

    /** Returns all that the command prints. It has to succeed. */
    String type(String command) throws IOException {
        Path output = Files.createTempFile(dir, "output", ".txt");
        Writer keyboard = shell.outputWriter(StandardCharsets.UTF_8);
        keyboard.write("{ " + command + "} </dev/null >'" + output + "' 2>&1; echo $?\n");
        keyboard.flush();
        String status = shell.inputReader(StandardCharsets.UTF_8).readLine();
        String printed = Sources.read(output);
        System.out.print("$ " + command + printed);
        assertThat(status)
                .as("the exit code of %s%s%s", command, printed, Sources.read(dir.resolve("shell.log")))
                .isEqualTo("0");
        return NOISE.matcher(printed).replaceAll("");
    }

    /** An ellipsis stands for any text within a line. On a line of its own, it stands for any lines. */
    private static String pattern(String shown) {
        return shown.lines()
                .map(line ->
                        line.equals("…") ? "(?s:.*\n)?" : Pattern.quote(line).replace("…", "\\E.*\\Q") + "\n")
                .collect(Collectors.joining());
    }

    private String logs() throws IOException {
        try (Stream<Path> files = Files.list(project)) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .map(log -> log.getFileName() + ":\n" + Sources.read(log))
                    .collect(Collectors.joining());
        }
    }

    /** On a busy machine, a call can take longer than the default of ten seconds. */
    static void makeClientsPatient(Path config) throws IOException {
        String limits = "\nlimits:\n";
        assertThat(Sources.read(config)).contains(limits);
        Files.writeString(
                config,
                Sources.read(config)
                        .replace(limits, limits + "  clientTimeoutMillis: " + Patience.LIMIT.toMillis() + "\n"));
    }
}
