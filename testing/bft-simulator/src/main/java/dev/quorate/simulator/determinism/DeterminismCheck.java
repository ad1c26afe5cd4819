package dev.quorate.simulator.determinism;

import dev.quorate.core.ReplicatedService;
import dev.quorate.core.service.LogText;
import dev.quorate.simulator.check.ServiceWords;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Violation;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Replays the runs of one simulation, first in this JVM and then in others. It throws an {@link AssertionError} if no other JVM can
 * replay them, and collects remarks on what else stayed unchecked. Not thread-safe.
 */
public final class DeterminismCheck {
    private static final Duration BASE_TIMEOUT = Duration.ofMinutes(1);

    /** A child runs cold code, and may take this many times as long as this JVM. */
    private static final int SLOWDOWN = 20;

    /** A violation in a run, by its index in the group. */
    public record Failure(int run, Violation violation) {}

    private final Supplier<? extends ReplicatedService> services;
    private final ReplaySubject subject;
    private final Set<String> unchecked = new LinkedHashSet<>();
    private final Set<String> handlers = new TreeSet<>();
    private final Set<String> completedHandlers = new TreeSet<>();
    private final Map<String, String> failedHandlers = new TreeMap<>();
    private boolean hasTimers;

    /** @param services creates the service in this JVM, where it may make more checks than the subject's */
    public DeterminismCheck(Supplier<? extends ReplicatedService> services, ReplaySubject subject) {
        this.services = services;
        this.subject = subject;
    }

    /** Begins a group of runs. Call this before they run, since they may change objects that the factory has captured. */
    public Group newGroup(ServiceWords words, boolean usesChildren) {
        List<String> missing = Stream.of("java.management", "jdk.unsupported")
                .filter(module -> ModuleLayer.boot().findModule(module).isEmpty())
                .toList();
        if (usesChildren && !missing.isEmpty()) {
            throw notCompared("this JVM lacks a module. Start it with --add-modules " + String.join(",", missing));
        }
        try {
            return new Group(words, usesChildren ? Optional.of(new ObjectCopy(subject)) : Optional.empty());
        } catch (IOException e) {
            throw notCompared(
                    "its factory cannot be copied: " + e.getMessage() + ". Let the factory capture only plain values");
        }
    }

    /** Returns a remark for each trait or variable that could not be varied. */
    public List<String> unchecked() {
        return List.copyOf(unchecked);
    }

    /** Returns a remark for each timer handler that has never completed. */
    public List<String> untestedHandlers() {
        List<String> remarks = new ArrayList<>();
        Set<String> untested = new TreeSet<>(handlers);
        untested.addAll(failedHandlers.keySet());
        if (hasTimers && untested.isEmpty() && completedHandlers.isEmpty()) {
            untested.add("the service's timers");
        }
        untested.removeAll(completedHandlers);
        for (String name : untested) {
            remarks.add("The handler of " + name
                    + (failedHandlers.containsKey(name)
                            ? " has failed every time, as with " + failedHandlers.get(name)
                                    + ". Correct it: a timer that keeps failing is retried for ever"
                            : " never ran, so it is untested. Draw calls that set a timer and leave it pending"));
        }
        return remarks;
    }

    private static AssertionError notCompared(String reason) {
        return new AssertionError("The service cannot be checked for differences between machines, because " + reason
                + ". To skip this check, call inOneJvm()");
    }

    /** Runs that share their child JVMs. */
    public final class Group {
        private final ServiceWords words;
        private final Optional<ObjectCopy> copy;
        private final List<Recording> recordings = new ArrayList<>();
        private final List<List<Step>> local = new ArrayList<>();
        private Duration timeout = BASE_TIMEOUT;

        private Group(ServiceWords words, Optional<ObjectCopy> copy) {
            this.words = words;
            this.copy = copy;
        }

        /** Replays a run in this JVM, past its pending deadlines, and adds it to the group unless that fails. */
        public Optional<Violation> add(Recording recording) {
            long start = System.nanoTime();
            ReplicatedService service = services.get();
            hasTimers = service.timerSource().isPresent();
            if (copy.isEmpty() && !hasTimers) {
                return Optional.empty();
            }
            Replayer replayer = new Replayer(subject, service);
            List<Step> steps;
            try {
                steps = replayer.replay(recording.calls());
            } catch (Exception e) {
                return Optional.of(Invariant.NO_HALT.violated(
                        "The service cannot save its state, restore it, or remove a timer: " + LogText.origin(e)));
            }
            handlers.addAll(subject.timerNames(service));
            completedHandlers.addAll(replayer.completedHandlers());
            replayer.failedHandlers().forEach(failedHandlers::putIfAbsent);
            if (replayer.error().isEmpty()) {
                recordings.add(recording);
                local.add(steps);
                timeout = timeout.plusNanos(SLOWDOWN * (System.nanoTime() - start));
            }
            return replayer.error()
                    .map(error -> Invariant.NO_HALT.violated("The service fails in "
                            + steps.getLast().name(recording, service, words) + ": "
                            + Objects.requireNonNullElse(error.getCause(), error)));
        }

        /** Replays the group's runs in child JVMs, and returns the first difference. */
        public Optional<Failure> compare() {
            try {
                return copy.isEmpty() || recordings.isEmpty() ? Optional.empty() : compareWith(copy.get());
            } catch (IOException | TimeoutException e) {
                throw notCompared("its replay failed: " + e.getMessage() + omissions());
            } catch (SecurityException | UnsupportedOperationException | InvalidPathException | LinkageError e) {
                throw notCompared("no child JVM can start: " + e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw notCompared("the test was interrupted");
            }
        }

        private Optional<Failure> compareWith(ObjectCopy factory)
                throws IOException, InterruptedException, TimeoutException {
            List<ObjectCopy> runs = new ArrayList<>();
            for (Recording recording : recordings) {
                runs.add(new ObjectCopy(recording.calls()));
            }
            Map<String, String> properties = JavaCommand.properties();
            Comparison comparison = new Comparison(
                    local,
                    (machine, enums) ->
                            ChildJvm.run(new ChildReplay.Task(factory, runs, machine, properties, enums), timeout),
                    unchecked::add);
            Optional<Comparison.Finding> finding = comparison.find();
            if (finding.isEmpty() && comparison.departure().isPresent()) {
                throw notCompared("its copy in a child JVM behaves differently in "
                        + describe(comparison.departure().get())
                        + " Static fields are not copied, so pass configuration through the factory"
                        + omissions());
            }
            return finding.map(found -> new Failure(
                    found.difference().run(),
                    Invariant.DIVERGED.violated("Two JVMs first differ in " + describe(found.difference())
                            + " The likely cause is " + found.likelyCause() + ".")));
        }

        private String describe(Comparison.Difference difference) {
            Recording recording = recordings.get(difference.run());
            ReplicatedService service = services.get();
            return difference.one().name(recording, service, words) + ". "
                    + difference.one().contrast(difference.other(), recording, service, words);
        }

        private String omissions() {
            Set<String> omitted = copy.orElseThrow().omitted();
            return omitted.isEmpty()
                    ? ""
                    : ". The factory captures resources that cannot be copied: "
                            + Step.shortened(String.join(", ", omitted));
        }
    }
}
