package dev.quorate.core.check;

import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A method that the search has reached. */
final class Routine {
    /** A line of a routine; negative if the class file has no line numbers. */
    record Site(Routine routine, int line) {
        /** The place from which Quorate calls the service. */
        static Site ofLibrary() {
            return new Site(new Routine(null, null, List.of(), null, null), -1);
        }

        /** This site and the calls that lead to it, innermost first. */
        List<Site> chain() {
            List<Site> chain = new ArrayList<>();
            for (Site site = this; site.routine.caller != null; site = site.routine.caller) {
                chain.add(site);
            }
            return chain;
        }

        /** As in a stack trace, so that IDEs link it. */
        @Override
        public String toString() {
            Code code = routine.code;
            return new StackTraceElement(code.owner().getName(), code.name(), code.sourceFile(), line).toString();
        }
    }

    final Code code;
    /** The first call that reached it. */
    final Site caller;
    /** These begin with the receiver, if there is one. */
    final List<Flow> parameters;

    final Flow result;
    /** The parameters that it may return, by index. Each caller gets only its own argument back. */
    final Facts<Integer> returnedParameters;

    final Set<Routine> callees = new HashSet<>();
    final Set<Field> usedFields = new HashSet<>();

    Routine(Code code, Site caller, List<Flow> parameters, Flow result, Facts<Integer> returnedParameters) {
        this.code = code;
        this.caller = caller;
        this.parameters = parameters;
        this.result = result;
        this.returnedParameters = returnedParameters;
    }

    /** The fields that it reads or writes, directly or through its callees. */
    Set<Field> reachedFields() {
        Set<Field> fields = new HashSet<>();
        Set<Routine> seen = new HashSet<>();
        Deque<Routine> open = new ArrayDeque<>(List.of(this));
        while (!open.isEmpty()) {
            Routine next = open.pop();
            if (seen.add(next)) {
                fields.addAll(next.usedFields);
                open.addAll(next.callees);
            }
        }
        return fields;
    }
}
