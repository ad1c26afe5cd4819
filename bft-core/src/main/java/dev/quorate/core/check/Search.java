package dev.quorate.core.check;

import dev.quorate.core.check.Referent.Text;
import dev.quorate.core.check.Routine.Site;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.reflect.AccessFlag;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Follows the code from its entry points, breadth first, until nothing new is learnt. */
final class Search {
    /** A library that fails does so in many places, so the search ends early. */
    static final int MAX_FINDINGS = 5;

    final Classes classes;
    final Heap heap;
    final Calls calls;
    final FieldAccesses fields;

    private final Predicate<Code> isFollowed;
    private final Queue<Runnable> agenda = new ArrayDeque<>();
    private final Queue<Runnable> afterwards = new ArrayDeque<>();
    private final Map<Code, Routine> routines = new HashMap<>();
    private final Map<String, Finding> findings = new LinkedHashMap<>();

    Search(Classes classes, Heap heap, Predicate<Code> isFollowed) {
        this.classes = classes;
        this.heap = heap;
        this.isFollowed = isFollowed;
        this.calls = new Calls(this);
        this.fields = new FieldAccesses(this);
    }

    /** Returns what the code must not reach. The {@link Heap} judges its state afterwards. */
    List<Finding> run() {
        runWhile(() -> findings.size() < MAX_FINDINGS);
        return List.copyOf(findings.values());
    }

    /** For a search that only looks for changes to the heap. */
    void runToEnd() {
        runWhile(() -> true);
    }

    /** The same, but gives up and returns false if it reaches more methods than this. */
    boolean runWithin(int maxMethods) {
        runWhile(() -> routines.size() <= maxMethods);
        return routines.size() <= maxMethods;
    }

    private void runWhile(BooleanSupplier goesOn) {
        while (goesOn.getAsBoolean() && !(agenda.isEmpty() && afterwards.isEmpty())) {
            (agenda.isEmpty() ? afterwards : agenda).remove().run();
        }
    }

    /** Runs an action in its turn. */
    void later(Runnable action) {
        agenda.add(action);
    }

    /** Runs an action once all flows are settled, so that it can tell what has not reached one. */
    void whenSettled(Runnable action) {
        afterwards.add(action);
    }

    <T> Facts<T> newFacts() {
        return new Facts<>(agenda);
    }

    Flow newFlow() {
        return new Flow(agenda);
    }

    Flow newMatteringFlow() {
        Flow flow = newFlow();
        flow.markAsMattering();
        return flow;
    }

    List<Flow> newFlows(int count) {
        List<Flow> flows = new ArrayList<>();
        while (flows.size() < count) {
            flows.add(newFlow());
        }
        return flows;
    }

    /** A value from code that the search does not see. */
    Flow newOutsideValue(ClassDesc type) {
        Flow value = newFlow();
        if (type.equals(ConstantDescs.CD_String)) {
            value.referents.add(Text.UNKNOWN);
        }
        return value;
    }

    /** Connects a call to the method that it runs. */
    void enter(Code code, Call call) {
        if (Classes.isOfTool(code.name()) || !isFollowed.test(code)) {
            call.product().computeFrom(call.arguments());
            return;
        } else if (code.is(AccessFlag.NATIVE)) {
            report(call.site(), Hazard.UNKNOWN, call.on(code.owner()).toString());
            return;
        }
        Routine callee = routines.computeIfAbsent(code, _ -> {
            Routine reached =
                    new Routine(code, call.site(), newFlows(call.operands().size()), newFlow(), newFacts());
            agenda.add(() -> new MethodWalk(this, reached).run());
            return reached;
        });
        call.site().routine().callees.add(callee);
        for (int i = 0; i < callee.parameters.size(); i++) {
            call.operands().get(i).into(callee.parameters.get(i));
        }
        callee.result.into(call.result());
        callee.returnedParameters.observe(index -> call.operands().get(index).into(call.result()));
    }

    /**
     * A value is put into an array or a container, which from now on stands for its elements too. The JDK's own objects are left
     * out, or a change to the container would seem to change them.
     */
    void putInto(Flow container, Flow value) {
        value.referents.observe(referent -> {
            if (referent instanceof Referent.Closure
                    || (referent instanceof Held held && !Trust.isOfJdk(held.type()))) {
                container.referents.add(referent);
            } else if (referent instanceof Held held) {
                held.isOutOfSight = true;
            }
        });
    }

    /** Reports a hazard unless it is an input that changes nothing, such as a time in a log. */
    void reportUse(Site site, Hazard hazard, String member, Flow value) {
        if (hazard.isInput()) {
            value.whenItMatters(() -> report(site, hazard, member));
        } else {
            report(site, hazard, member);
        }
    }

    void report(Site site, Hazard hazard, String member) {
        // One mistake often takes several calls, as opening a file and reading it do.
        findings.putIfAbsent(hazard + " " + site.chain().stream().findFirst(), new Finding(site, hazard, member));
    }
}
