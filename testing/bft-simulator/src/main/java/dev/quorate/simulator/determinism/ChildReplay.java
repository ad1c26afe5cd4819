package dev.quorate.simulator.determinism;

import dev.quorate.core.ReplicatedService;
import dev.quorate.crypto.threads.Schedulers;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.time.DayOfWeek;
import java.time.Month;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The program of a child JVM: reads a {@link Task} from its directory, and writes a {@link Report} or the reason for having none. */
final class ChildReplay {
    static final String TASK = "task";
    static final String REPORT = "report";

    /**
     * @param subject a {@link ReplaySubject}
     * @param runs the {@link Recording#calls} of each run
     * @param properties the test's own system properties
     * @param enums the enums whose hash order to arrange
     */
    record Task(
            ObjectCopy subject,
            List<ObjectCopy> runs,
            Machine machine,
            Map<String, String> properties,
            List<String> enums)
            implements Serializable {}

    /**
     * @param declarations see {@link ReplicatedService#declarations}
     * @param enums the application's enums that the replay has loaded
     */
    record Report(
            List<List<Step>> runs,
            Map<String, String> declarations,
            List<Variables.Value> valuesToTry,
            List<String> enums)
            implements Serializable {}

    private final Task task;
    private final Set<String> organizations;

    private ChildReplay(Task task) {
        this.task = task;
        this.organizations =
                task.subject().copied().stream().map(ChildReplay::organization).collect(Collectors.toSet());
    }

    /** Never returns, whichever threads the service has started. */
    static void run(Path directory) {
        haltWithParent(directory);
        try (ObjectOutputStream out =
                new ObjectOutputStream(new BufferedOutputStream(Files.newOutputStream(directory.resolve(REPORT))))) {
            out.writeObject(reportOrReason(directory));
        } catch (IOException | RuntimeException | Error e) {
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    private static Object reportOrReason(Path directory) {
        try {
            return new ChildReplay((Task) ChildJvm.read(directory.resolve(TASK))).replay();
        } catch (Exception | Error e) {
            return Step.shortened(
                    "the service could not be rebuilt and run: " + Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    /** The parent never writes to the child's input, which the operating system closes however the parent ends. */
    private static void haltWithParent(Path directory) {
        InputStream parent = System.in;
        System.setIn(InputStream.nullInputStream());
        Schedulers.runAtEndOf(parent, "quorate-parent-watchdog", () -> {
            ChildJvm.delete(directory.toFile());
            Runtime.getRuntime().halt(1);
        });
    }

    private Report replay() throws Exception {
        task.properties().forEach(System.getProperties()::putIfAbsent);
        Variables variables = new Variables(this::isApplication, task.machine().variables());
        variables.install();
        imitateMachine();
        ReplaySubject subject = (ReplaySubject) task.subject().rebuild();
        List<List<Recording.Call>> runs = new ArrayList<>();
        for (ObjectCopy calls : task.runs()) {
            runs.add(((List<?>) calls.rebuild())
                    .stream().map(Recording.Call.class::cast).toList());
        }
        ReplicatedService first = subject.create();
        Map<String, String> declarations = new TreeMap<>(first.declarations(first.newestServiceVersion()));
        if (task.machine().has(Machine.Trait.STATIC_STATE)) {
            fillUnsavedState(subject, runs.getLast());
        }
        List<List<Step>> steps = new ArrayList<>();
        for (List<Recording.Call> calls : runs) {
            steps.add(new Replayer(subject, subject.create()).replay(calls));
        }
        Stream<Class<?>> enums = Stream.concat(
                Stream.of(DayOfWeek.class, Month.class),
                JdkInternals.loadedClasses().stream().filter(type -> type.isEnum() && isApplication(type)));
        return new Report(
                steps,
                declarations,
                variables.valuesToTry(),
                enums.map(Class::getName).toList());
    }

    private void imitateMachine() throws IOException, ReflectiveOperationException {
        boolean isEast = task.machine().isEast();
        if (task.machine().has(Machine.Trait.CLOCK)) {
            ClockAgent.requireEffective();
        }
        if (task.machine().has(Machine.Trait.HOST)) {
            JdkInternals.setLocalHost(InetAddress.getByAddress(
                    isEast ? "east" : "far-west", new byte[] {127, 0, 0, (byte) (isEast ? 2 : 3)}));
        }
        if (task.machine().has(Machine.Trait.HASH_ORDER)) {
            for (String name : task.enums()) {
                HashOrder.arrange(Class.forName(name), isEast);
            }
        }
    }

    /** Lets another instance run only the later calls, so that static caches fill as in a replica that has restarted. */
    private void fillUnsavedState(ReplaySubject subject, List<Recording.Call> calls) throws Exception {
        int skipped = calls.size() * (task.machine().isEast() ? 1 : 2) / 3;
        new Replayer(subject, subject.create()).replay(calls.subList(skipped, calls.size()));
    }

    /** The application's classes are not in a jar, or share the first two parts of their package with the service's factory. */
    private boolean isApplication(Class<?> type) {
        if (ObjectCopy.isOfJdk(type) || type.getName().matches("dev\\.quorate\\.(core|crypto)\\..*")) {
            return false;
        }
        CodeSource source = type.getProtectionDomain().getCodeSource();
        return organizations.contains(organization(type.getName()))
                || (source != null && String.valueOf(source.getLocation()).endsWith("/"));
    }

    private static String organization(String className) {
        return className.replaceFirst("((?:[^.]+\\.){0,2}).*", "$1");
    }
}
