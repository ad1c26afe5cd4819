package dev.quorate.simulator.determinism;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The command that starts a child with this JVM's classes, but without its debugger, agents or logging. */
final class JavaCommand {
    private static final Pattern INHERITED_OPTIONS = Pattern.compile(
            "-(ea|da|enableassertions|disableassertions|Xss|Xmx|Djava\\.(locale|library)\\.|-enable-preview|-add-(opens|exports)=).*");

    /** The properties that describe a JVM rather than configure an application. */
    private static final Pattern JVM_PROPERTIES = Pattern.compile("(java|jdk|sun|com\\.sun)\\..*");

    /** These may name agents. Their other options are among this JVM's input arguments. */
    private static final Set<String> OPTION_VARIABLES =
            Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    /** The packages whose final fields a child sets, to imitate a machine or to rebuild an {@link ObjectCopy} (JEP 500). */
    private static final List<String> OPENED_PACKAGES =
            List.of("java.net", "java.text", "java.time.format", "java.time.temporal", "java.util");

    private final Machine machine;
    private final Path directory;
    private final Path optionFile;

    /** Writes the options to a file in the child's directory, since a class path may be too long for a command line. */
    JavaCommand(Machine machine, Path directory) throws IOException {
        this.machine = machine;
        this.directory = directory;
        this.optionFile = directory.resolve("options");
        List<String> own = ManagementFactory.getRuntimeMXBean().getInputArguments();
        List<String> options = new ArrayList<>(List.of(
                "-XX:+IgnoreUnrecognizedVMOptions",
                "--enable-final-field-mutation=ALL-UNNAMED",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:CICompilerCount=1",
                "-XX:-UsePerfData",
                "-XX:-CreateCoredumpOnCrash",
                "-XX:ErrorFile=" + directory.resolve("crash"),
                "-Djava.io.tmpdir=" + directory,
                "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                "-cp",
                classPath(own)));
        OPENED_PACKAGES.forEach(name -> options.add("--add-opens=java.base/" + name + "=ALL-UNNAMED"));
        own.stream().filter(INHERITED_OPTIONS.asMatchPredicate()).forEach(options::add);
        options.addAll(machine.options());
        if (machine.has(Machine.Trait.CLOCK)) {
            options.add(ClockAgent.option(directory, machine.isEast()));
        }
        Files.write(
                optionFile,
                options.stream().map(JavaCommand::quoted).toList(),
                Charset.forName(System.getProperty("native.encoding")));
    }

    ProcessBuilder withOrder(String hashOrder) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder command = new ProcessBuilder(
                        java, "@" + optionFile, HashOrder.class.getName(), hashOrder, directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        command.environment().keySet().removeAll(OPTION_VARIABLES);
        if (machine.has(Machine.Trait.HOST)) {
            command.directory(directory.toFile()).environment().put("QUORATE_REPLAY", directory.toString());
        }
        return command;
    }

    /** Returns the system properties that a child inherits. */
    static Map<String, String> properties() {
        Map<String, String> properties = new TreeMap<>();
        System.getProperties().forEach((key, value) -> {
            if (key instanceof String name
                    && value instanceof String text
                    && !JVM_PROPERTIES.matcher(name).matches()) {
                properties.put(name, text);
            }
        });
        return properties;
    }

    /** Puts modules and their patches on the class path too, and the entries of a launcher's class loaders. */
    private static String classPath(List<String> options) {
        Set<Path> entries = new LinkedHashSet<>();
        for (String option : options) {
            if (option.startsWith("--patch-module=")) {
                entries.addAll(split(option.split("=", 3)[2]));
            }
        }
        ModuleLayer.boot().configuration().modules().stream()
                .flatMap(module -> module.reference().location().stream())
                .filter(location -> "file".equals(location.getScheme()))
                .sorted()
                .forEach(location -> entries.add(Path.of(location)));
        addEntries(Thread.currentThread().getContextClassLoader(), entries);
        addEntries(JavaCommand.class.getClassLoader(), entries);
        entries.addAll(split(System.getProperty("java.class.path", "")));
        return entries.stream()
                .map(entry -> entry.toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static void addEntries(ClassLoader loader, Set<Path> entries) {
        if (loader != null) {
            addEntries(loader.getParent(), entries);
        }
        if (loader instanceof URLClassLoader withUrls) {
            Arrays.stream(withUrls.getURLs())
                    .filter(url -> url.getProtocol().equals("file"))
                    .forEach(url -> entries.add(pathOf(url)));
        }
    }

    private static Path pathOf(URL url) {
        try {
            return Path.of(url.toURI());
        } catch (URISyntaxException | IllegalArgumentException e) {
            return new File(url.getPath()).toPath(); // Some launchers do not escape their URLs.
        }
    }

    private static List<Path> split(String paths) {
        return Arrays.stream(paths.split(File.pathSeparator, -1)).map(Path::of).toList();
    }

    private static String quoted(String option) {
        return '"'
                + option.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\r", "\\r")
                        .replace("\n", "\\n")
                + '"';
    }
}
