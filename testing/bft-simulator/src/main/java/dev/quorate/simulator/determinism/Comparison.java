package dev.quorate.simulator.determinism;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Compares replays on several machines. The <em>control</em> is a child JVM with the test's settings. Only a difference between two
 * children counts against the service, because both have the same copy of its factory, and only up to the step at which the control
 * departs from the test's JVM, because the copy may be incomplete.
 */
final class Comparison {
    /** Each value of a variable costs one JVM. */
    private static final int MAX_VALUES = 24;

    /** Replays the runs on a machine. */
    interface Children {
        ChildReplay.Report run(Machine machine, List<String> enums)
                throws IOException, InterruptedException, TimeoutException;
    }

    /** The first step that differs between two replays, by its index in a run. */
    record Difference(int run, int index, Step one, Step other) {
        static final Comparator<Difference> ORDER =
                Comparator.comparingInt(Difference::run).thenComparingInt(Difference::index);

        /** Equal steps leave equal states, so replays that differ in length differ in an earlier step too. */
        static Optional<Difference> between(List<List<Step>> one, List<List<Step>> other) {
            for (int run = 0; run < one.size(); run++) {
                for (int i = 0; i < Math.min(one.get(run).size(), other.get(run).size()); i++) {
                    if (!one.get(run).get(i).equals(other.get(run).get(i))) {
                        return Optional.of(new Difference(
                                run, i, one.get(run).get(i), other.get(run).get(i)));
                    }
                }
            }
            return Optional.empty();
        }
    }

    record Finding(Difference difference, String likelyCause) {}

    private record Suspect(Machine machine, Difference difference) {}

    private final Children children;
    private final Consumer<String> remarks;
    private final ChildReplay.Report control;
    private final Optional<Difference> departure;

    /**
     * Runs the control.
     *
     * @param local the steps of each run in the test's JVM
     */
    Comparison(List<List<Step>> local, Children children, Consumer<String> remarks)
            throws IOException, InterruptedException, TimeoutException {
        this.children = children;
        this.remarks = remarks;
        this.control = children.run(Machine.CONTROL, List.of());
        this.departure = Difference.between(local, control.runs());
    }

    /** Returns where the control departs from the test's JVM. Nothing after that step is checked. */
    Optional<Difference> departure() {
        return departure;
    }

    Optional<Finding> find() throws InterruptedException, TimeoutException {
        Optional<Suspect> first = varyInTurn(Machine.EAST, Machine.WEST);
        if (first.isEmpty()) {
            return varyVariables();
        }
        return Optional.of(
                new Finding(first.get().difference(), cause(first.get()).advice()));
    }

    private Optional<Suspect> varyInTurn(Machine one, Machine other) throws InterruptedException, TimeoutException {
        Optional<Suspect> suspect = vary(one);
        return suspect.isPresent() ? suspect : vary(other);
    }

    /** If the service cannot join the cluster on this machine, tries each half of its traits instead. */
    private Optional<Suspect> vary(Machine machine) throws InterruptedException, TimeoutException {
        List<Machine.Trait> traits = machine.traits();
        try {
            ChildReplay.Report report = children.run(machine, control.enums());
            if (isAdmitted(report)) {
                return difference(report).map(found -> new Suspect(machine, found));
            }
        } catch (IOException e) {
            // A factory may well read its configuration from the working directory.
            if (traits.size() == 1 && !machine.has(Machine.Trait.HOST)) {
                remarks.accept("In one child JVM, " + e.getMessage() + ". Look for a dependence on "
                        + traits.get(0).advice());
            }
        }
        int middle = traits.size() / 2;
        return middle == 0
                ? Optional.empty()
                : varyInTurn(
                        machine.withOnly(traits.subList(0, middle)),
                        machine.withOnly(traits.subList(middle, traits.size())));
    }

    private Optional<Finding> varyVariables() throws InterruptedException, TimeoutException {
        Set<String> unchecked = new TreeSet<>();
        Set<String> declared = new TreeSet<>();
        control.valuesToTry().forEach(value -> unchecked.add(value.variable()));
        for (Variables.Value value :
                control.valuesToTry().stream().limit(MAX_VALUES).toList()) {
            // The value may be taken for a file name, so the child works in its temporary directory.
            Optional<ChildReplay.Report> report = declared.contains(value.variable())
                    ? Optional.empty()
                    : tryOn(new Machine(true, List.of(Machine.Trait.HOST), List.of(value)));
            Optional<Difference> difference = report.flatMap(this::difference);
            if (difference.isPresent()) {
                return Optional.of(new Finding(
                        difference.get(),
                        value.variable() + ", which was "
                                + (value.text() == null ? "unset" : "set to " + value.text())
                                + ". Pass it as an argument, or declare it as a setting that all replicas share"));
            } else if (report.isPresent() && !isAdmitted(report.get())) {
                declared.add(value.variable());
                unchecked.remove(value.variable());
            } else if (report.isPresent() && !value.isLiteral()) {
                unchecked.remove(value.variable());
            }
        }
        unchecked.forEach(variable -> remarks.accept("The service reads " + variable
                + ", and could not be checked with another value. Make sure that no result depends on it"));
        return Optional.empty();
    }

    /** Bisects the traits. The hash order comes first, because it also varies by itself. */
    private Machine.Trait cause(Suspect suspect) throws InterruptedException {
        List<Machine.Trait> traits = suspect.machine().traits();
        while (traits.size() > 1) {
            int middle = traits.get(0) == Machine.Trait.HASH_ORDER ? 1 : traits.size() / 2;
            List<Machine.Trait> front = traits.subList(0, middle);
            traits = reproduces(suspect, front) ? front : traits.subList(middle, traits.size());
        }
        return traits.get(0);
    }

    private boolean reproduces(Suspect suspect, List<Machine.Trait> traits) throws InterruptedException {
        try {
            return tryOn(suspect.machine().withOnly(traits))
                    .flatMap(this::difference)
                    .filter(found -> Difference.ORDER.compare(found, suspect.difference()) <= 0)
                    .isPresent();
        } catch (TimeoutException e) {
            return true; // The finding stands, whatever its cause.
        }
    }

    private Optional<ChildReplay.Report> tryOn(Machine machine) throws InterruptedException, TimeoutException {
        try {
            return Optional.of(children.run(machine, control.enums()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Replicas whose declarations differ refuse each other, and so cannot diverge. */
    private boolean isAdmitted(ChildReplay.Report report) {
        return report.declarations().equals(control.declarations());
    }

    private Optional<Difference> difference(ChildReplay.Report report) {
        return Difference.between(control.runs(), report.runs())
                .filter(found -> isAdmitted(report) && Difference.ORDER.compare(found, departure.orElse(found)) <= 0);
    }
}
