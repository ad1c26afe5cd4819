package dev.quorate.core.check;

import dev.quorate.core.check.Routine.Site;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.StringJoiner;
import java.util.TreeSet;

/**
 * A reason to refuse a service.
 *
 * @param detail names the member that the code uses at the site
 */
record Finding(Site site, Hazard hazard, String detail) {
    static String nameOf(Field field) {
        return shortName(field.getDeclaringClass()) + "." + field.getName();
    }

    private static String shortName(Class<?> type) {
        return type.getSimpleName().isEmpty() ? type.getName() : type.getSimpleName();
    }

    /** The refusal's text. */
    static String explain(List<Finding> findings, Class<?> service) {
        StringJoiner text = new StringJoiner("\n");
        SequencedSet<String> libraries = new TreeSet<>();
        for (Finding finding : findings) {
            finding.explain(service, text);
            finding.libraryOf(service).ifPresent(libraries::add);
        }
        text.add("If such code only feeds a log or a metric, move it to a method marked @LocalEffectsOnly.");
        String property = "-D" + Trust.PROPERTY + "=";
        text.add(
                libraries.isEmpty()
                        ? "To run a class unchecked, as for the replay of an old backup, name it in " + property
                                + "NAME"
                        : "If you know that this use of the library is deterministic, vouch for it with " + property
                                + String.join(",", libraries));
        return text.toString();
    }

    private void explain(Class<?> service, StringJoiner text) {
        List<Site> chain = site.chain();
        Optional<Code> entry = chain.reversed().stream().findFirst().map(first -> first.routine().code);
        String name =
                entry.map(code -> shortName(code.owner()) + "." + code.name()).orElse(shortName(service));
        text.add(name + " reaches " + hazard.what + ": " + detail);
        chain.forEach(call -> text.add("    at " + call));
        text.add("  " + hazard.remedy + ".");
        if (entry.filter(code -> code.owner().isRecord() && code.name().equals("<init>"))
                .isPresent()) {
            text.add(
                    "  Replicas run this constructor, so let a static method draw such values at the client. If old clients"
                            + " rely on it, mark it @LocalEffectsOnly, and replicas refuse any call that it changes.");
        }
    }

    /** The package by which the chain leaves the service's own organisation. */
    private Optional<String> libraryOf(Class<?> service) {
        return site.chain().reversed().stream()
                .map(call -> call.routine().code.owner().getPackageName())
                .filter(name -> !name.isEmpty() && !prefix(name, 2).equals(prefix(service.getPackageName(), 2)))
                .findFirst()
                .map(name -> prefix(name, 3));
    }

    private static String prefix(String packageName, int parts) {
        List<String> all = List.of(packageName.split("\\.", -1));
        return String.join(".", all.subList(0, Math.min(parts, all.size())));
    }
}
