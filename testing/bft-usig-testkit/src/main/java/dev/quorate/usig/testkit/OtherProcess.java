package dev.quorate.usig.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.crypto.threads.Schedulers;
import dev.quorate.usig.UsigContext;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A second JVM that runs {@link Commands} on one USIG. It shares this JVM's classes and system properties, but no static field. */
final class OtherProcess implements AutoCloseable {
    private static final int PATIENCE_SECONDS = 120;
    private static final String INHERITED_OPTIONS =
            "-(ea|Djava\\.(library|security)\\.|-enable-(preview|native-access=)|-add-(opens|exports)=).*";

    private record Line(String text, boolean isEnd) {}

    private final Process process;
    private final PrintStream commands;

    private final BlockingQueue<Line> lines = new LinkedBlockingQueue<>();

    /** @param scratch a directory for the files that start the process */
    OtherProcess(String provider, UsigContext context, Path scratch) throws IOException {
        Path setup = Files.createTempFile(scratch, "setup", "");
        try (ObjectOutputStream out = new ObjectOutputStream(Files.newOutputStream(setup))) {
            out.writeObject(new Commands.Setup(provider, context, properties()));
        }
        // A class path may be too long for a command line.
        Path options = Files.createTempFile(scratch, "options", "");
        Files.write(options, options(), Charset.forName(System.getProperty("native.encoding")));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        process = new ProcessBuilder(java, "@" + options, Commands.class.getName(), setup.toString())
                .redirectErrorStream(true)
                .start();
        commands = new PrintStream(process.getOutputStream(), true, UTF_8);
        Schedulers.runAside("other-process", this::read);
    }

    private static Map<String, String> properties() {
        TreeMap<String, String> properties = new TreeMap<>();
        for (String name : System.getProperties().stringPropertyNames()) {
            properties.compute(name, (key, old) -> System.getProperty(key));
        }
        return properties;
    }

    private static List<String> options() {
        Stream<String> inherited = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.matches(INHERITED_OPTIONS));
        return Stream.concat(
                        inherited,
                        Stream.of("-XX:+IgnoreUnrecognizedVMOptions", "-XX:TieredStopAtLevel=1", "-cp", classPath()))
                .map(option -> '"' + option.replace("\\", "\\\\").replace("\"", "\\\"") + '"')
                .toList();
    }

    /** Includes the module path, and the entries of a launcher's class loaders. */
    private static String classPath() {
        List<String> entries = new ArrayList<>();
        for (ClassLoader loader = Thread.currentThread().getContextClassLoader();
                loader != null;
                loader = loader.getParent()) {
            if (loader instanceof URLClassLoader withUrls) {
                Stream.of(withUrls.getURLs()).map(OtherProcess::pathOf).forEach(entries::add);
            }
        }
        entries.add(System.getProperty("java.class.path", ""));
        entries.add(System.getProperty("jdk.module.path", ""));
        return entries.stream().filter(entry -> !entry.isEmpty()).collect(Collectors.joining(File.pathSeparator));
    }

    private static String pathOf(URL url) {
        try {
            return new File(url.toURI()).getPath();
        } catch (URISyntaxException | IllegalArgumentException e) {
            return url.getPath(); // Some launchers do not escape their URLs.
        }
    }

    private void read() {
        try (BufferedReader output = process.inputReader(UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                lines.add(new Line(line, false));
            }
        } catch (IOException e) {
            // The process was killed.
        }
        lines.add(new Line("", true));
    }

    /** Sends a command, and returns its answer, or else what has happened instead. */
    String ask(Object... words) throws InterruptedException {
        commands.println(Stream.of(words).map(String::valueOf).collect(Collectors.joining(" ")));
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        StringBuilder output = new StringBuilder();
        while (true) {
            Line line = lines.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (line == null) {
                return "no answer in " + PATIENCE_SECONDS + " seconds" + output;
            }
            if (line.isEnd()) {
                return "the process has ended" + output;
            }
            int at = line.text().indexOf(Commands.ANSWER);
            if (at >= 0) {
                return line.text().substring(at + Commands.ANSWER.length());
            }
            output.append('\n').append(line.text());
        }
    }

    /** Kills the process, so that it can neither close its USIG nor run a shutdown hook. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
