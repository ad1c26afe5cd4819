package dev.quorate.simulatedapp.planted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.simulator.observation.Invariant;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Shows that every invariant can fail. All faults are compiled into one copy of the production code, each behind a switch.
 *
 * <p>Each entry in {@code LocalFaults}, {@code OutcomeFaults}, {@code LivenessFaults} and {@code StripeFaults} quotes the code it
 * replaces and names the features it needs. The gate fails if that code changes or an invariant has no entry. Invariants such as
 * {@code agreement} can only break after a local one, so their runs ignore the other safety invariants.
 *
 * <p>Some checks on stripes and fetched batches have no entry, because a second check hides their removal or no seed would notice
 * it. Step tests cover those.
 */
@Execution(ExecutionMode.SAME_THREAD)
final class PlantedFaultsTest {
    private static final List<PlantedFault> FAULTS = PlantedFault.all();
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @Test
    void eachInvariantHasAPlantedFault() {
        assertThat(FAULTS).extracting(PlantedFault::invariant).contains(Invariant.values());
    }

    @Test
    void eachFaultStillAppliesToItsSource() throws IOException {
        for (Path file : files()) {
            assertThat(edited(file)).isNotEqualTo(Files.readString(file));
        }
    }

    /** The system property {@code quorate.planted} is a regular expression that selects faults by their names. */
    @TestFactory
    @Tag("long")
    Stream<DynamicTest> seedsFindEachFault(@TempDir Path directory) throws Exception {
        compile(directory);
        ClassLoader loader = loaderPreferring(directory);
        IntConsumer search = (IntConsumer)
                loader.loadClass(FaultSearch.class.getName()).getConstructor().newInstance();
        Predicate<String> isSelected =
                Pattern.compile(System.getProperty("quorate.planted", "")).asPredicate();
        return IntStream.range(0, FAULTS.size())
                .filter(index -> isSelected.test(FAULTS.get(index).name()))
                .mapToObj(index -> DynamicTest.dynamicTest(
                        FAULTS.get(index).name(), () -> runIn(loader, () -> search.accept(index))));
    }

    private static List<Path> files() {
        return FAULTS.stream().map(fault -> fault.edit().file()).distinct().toList();
    }

    private static String edited(Path file) throws IOException {
        String source = Files.readString(file);
        List<Edit.Insertion> insertions = new ArrayList<>();
        for (int index = 0; index < FAULTS.size(); index++) {
            Edit edit = FAULTS.get(index).edit();
            if (edit.file().equals(file)) {
                insertions.addAll(edit.insertions(source, FaultSearch.class.getName() + ".isOn(" + index + ")"));
            }
        }
        insertions.sort(Comparator.comparingInt(Edit.Insertion::offset).reversed());
        StringBuilder text = new StringBuilder(source);
        insertions.forEach(insertion -> text.insert(insertion.offset(), insertion.text()));
        return text.toString();
    }

    private static void compile(Path directory) throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-encoding", "UTF-8", "-cp", CLASS_PATH, "-d", directory.toString()));
        for (Path file : files()) {
            Path copy = Files.createTempDirectory(directory, "source").resolve(file.getFileName());
            arguments.add(Files.writeString(copy, edited(file)).toString());
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new));
        assertThat(status).as(() -> errors.toString(StandardCharsets.UTF_8)).isZero();
    }

    /** It shares only the JDK with this test, so all classes link to the edited ones. */
    private static ClassLoader loaderPreferring(Path classes) throws IOException {
        List<URL> path = new ArrayList<>(List.of(classes.toUri().toURL()));
        for (String entry : CLASS_PATH.split(File.pathSeparator, -1)) {
            path.add(Path.of(entry).toUri().toURL());
        }
        return new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /** Plug-ins are found through the thread's class loader. The lock keeps two faults from being switched on at once. */
    private static synchronized void runIn(ClassLoader loader, Runnable action) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            action.run();
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
