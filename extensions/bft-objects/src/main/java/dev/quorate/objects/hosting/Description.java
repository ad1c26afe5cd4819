package dev.quorate.objects.hosting;

import dev.quorate.core.message.CrossCheck;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.call.Methods;
import dev.quorate.objects.call.Signature;
import dev.quorate.objects.codec.GrownEnums;
import dev.quorate.objects.codec.Shape;
import dev.quorate.objects.codec.Version;
import dev.quorate.objects.codec.Warnings;
import dev.quorate.objects.table.Tables;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * One version of a service in words, and whether it can follow another. A replica's start and a user's test make the same checks.
 *
 * <pre>
 * object Accounts
 * method Accounts.deposit(String, long) long
 * field Accounts.vault long
 * stored Accounts.balances StoredMap&lt;String, Long&gt;
 * index Accounts.byBalance StoredIndex&lt;Long&gt; of Accounts.balances
 * </pre>
 */
public final class Description {
    private static final char BYTE_ORDER_MARK = 0xfeff;
    /** How many characters a message quotes on each side of a difference. */
    private static final int EXCERPT = 30;

    private final SortedMap<String, HostedObject> objects;
    private final Methods methods;
    private final Tables tables;
    private final JournalRecorder recorder;

    Description(SortedMap<String, HostedObject> objects, Methods methods, Tables tables, JournalRecorder recorder) {
        this.recorder = recorder;
        this.objects = objects;
        this.methods = methods;
        this.tables = tables;
    }

    /** Throws an {@link UnfitException} that names every line of {@code earlier} that this version cannot follow. */
    public void requireCompatibleWith(String earlier) {
        check(parse(earlier), Version.NEWEST);
    }

    /**
     * Requires that this version can follow {@code earlier}. Both versions must accept the same calls and write the same bytes.
     * Every value names the declaration of its type, so even an unused constant is a difference.
     */
    public void requireSideBySideWith(String earlier, int version) {
        requireCompatibleWith(earlier);
        List<String> old = parse(earlier);
        List<String> all = lines(Version.NEWEST);
        List<String> inForce = lines(version);
        // The cluster's level is unknown here, and erased entries cannot be brought back.
        Set<String> mistakes = new LinkedHashSet<>(recorder.rules().shrinkingAfter(version));
        objects.values().forEach(object -> checkEnumUses(object, version, mistakes));
        for (String line : old) {
            if (!all.contains(line) && !inForce.contains(line)) {
                mistakes.add(shortened(line, inForce)
                        + ": this version has changed or removed it. Keep it as it was, and mark additions with @SinceVersion("
                        + (version + 1) + ")");
            } else if (!inForce.contains(line)) {
                // A description has no marks, so the earlier code may have it in this version.
                mistakes.add(
                        shortened(line, inForce) + ": the earlier version has it already, so remove its @SinceVersion."
                                + " If both have the same mark, raise the service version first");
            }
        }
        for (String line : inForce) {
            if (!old.contains(line)) {
                mistakes.add(shortened(line, old) + ": the earlier version lacks it. Mark what is new with "
                        + (line.startsWith("journal ") ? "JournalRules.since(" : "@SinceVersion(") + (version + 1)
                        + ")");
            }
        }
        if (!mistakes.isEmpty()) {
            throw new UnfitException("the two versions cannot run side by side in service version " + version
                    + ". Fix these problems, or use an offline upgrade:\n" + String.join("\n", mistakes));
        }
    }

    /** A read gets only a warning: it stores nothing, and may merely look the constant up. */
    private static void checkEnumUses(HostedObject object, int version, Set<String> mistakes) {
        for (Signature signature : object.signatures()) {
            if (signature.since() <= version) {
                GrownEnums.unguardedUse(object.implementation(), signature.method(), version)
                        .map(
                                use -> signature.name() + " calls " + use
                                        + ", which can return a constant that the earlier code lacks: check Agreed.serviceVersion() first")
                        .ifPresent(signature.isReadOnly() ? Warnings::logOnce : mistakes::add);
            }
        }
    }

    /** Throws an {@link UnfitException} if something is marked for a version above {@code newest}, since it could never take effect. */
    void requireNoMarkAbove(int newest) {
        List<String> reachable = lines(newest);
        Stream<String> additions = lines(Version.NEWEST).stream()
                .filter(line -> !reachable.contains(line))
                .map(line -> shortened(line, reachable));
        // The lines omit exceptions.
        Stream<String> throwers = objects.values().stream()
                .flatMap(object -> object.signatures().stream())
                .filter(signature -> !signature.in(newest).equals(signature))
                .map(signature -> "an exception of " + signature.name());
        Stream.concat(additions, throwers)
                .findFirst()
                .or(() -> tables.indexes().markedAbove(newest))
                .ifPresent(marked -> {
                    throw new UnfitException(marked + ": this is marked for a service version above " + newest
                            + ", so it could never take effect. Declare that version with serviceVersions");
                });
    }

    /** A line's name, and the place where it departs from the other version's line of that name. The whole line if that is no shorter. */
    private static String shortened(String line, List<String> others) {
        String name = line.replaceFirst("^(\\S+ [^ (]+.).*", "$1");
        int at = others.stream()
                .filter(other -> other.startsWith(name))
                .mapToInt(other -> Arrays.mismatch(line.toCharArray(), other.toCharArray()))
                .max()
                .orElse(0);
        return at <= name.length() + EXCERPT
                ? line
                : name + "..." + line.substring(at - EXCERPT, Math.min(line.length(), at + EXCERPT)) + "...";
    }

    private static List<String> parse(String earlier) {
        List<String> lines = earlier.replace(BYTE_ORDER_MARK, ' ')
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
        if (lines.isEmpty() || !lines.get(0).startsWith("object ")) {
            throw new UnfitException(
                    "this text is not a description: pass the output of the earlier version's description(),"
                            + " saved as UTF-8");
        }
        return lines;
    }

    /** Requires that this version can read the declarations of stored collections. */
    void requireReadable(List<String> declarations, int version) {
        check(declarations.stream().map(declaration -> "stored " + declaration).toList(), version);
    }

    private void check(List<String> lines, int version) {
        Set<String> mistakes = new LinkedHashSet<>();
        for (String line : lines) {
            String[] words = line.split(" ", 2);
            String declaration = words[words.length - 1];
            try {
                check(words[0], declaration, version);
            } catch (UnfitException e) {
                mistakes.add(
                        (words[0].equals("journal") ? words[0] : declaration.split("[ (]", 2)[0]) + ": "
                                + e.getMessage());
            }
        }
        if (!mistakes.isEmpty()) {
            throw new UnfitException(String.join("\n", mistakes));
        }
    }

    private void check(String kind, String declaration, int version) {
        String[] parts = declaration.split("[. ]", 3);
        if (kind.equals("object")) {
            object(declaration);
        } else if (kind.equals("method")) {
            methods.requireServes(declaration);
        } else if (kind.equals("journal")) {
            recorder.requireKept(Version.NEWEST);
        } else if (kind.equals("stored")) {
            tables.requireReadable(declaration, version);
        } else if (kind.equals("index")) {
            tables.indexes().requireDeclared(declaration);
        } else if (kind.equals("field") && parts.length == 3) {
            object(parts[0]).fields().requireReadable(parts[1], Shape.parse(parts[2]));
        } else {
            throw new UnfitException("this line is not part of a description: use the text unchanged");
        }
    }

    private HostedObject object(String name) {
        if (!objects.containsKey(name)) {
            throw new UnfitException("this version has no such object: add it, or rename its interface with @KnownAs");
        }
        return objects.get(name);
    }

    /**
     * What replicas compare. A new stored collection leaves no trace until it is written, so each has a name of its own, which the other
     * side may lack.
     */
    Map<String, String> declarations(int version) {
        Map<String, String> all = new TreeMap<>();
        // Code without a journal lacks this name, so the journal's lines also count among the methods.
        if (!recorder.rules().declarations(version).isEmpty()) {
            all.put("journal", String.join("\n", recorder.rules().declarations(version)));
        }
        for (String line : lines(version)) {
            String name = line.startsWith("stored ")
                    ? "the collection " + line.split(" ", 3)[1]
                    : "methods and plain fields"; // Sorts before the collections, of which there may be too many.
            all.merge(name, line, (before, next) -> before + "\n" + next);
        }
        tables.declarations(version)
                .forEach(each -> all.put("the name of the collection " + each.split(" ", 2)[0], CrossCheck.MEMBER));
        // These have a name of their own, which earlier releases lack.
        all.put(
                "methods' @ReadOnly, throws and @SinceVersion",
                methods.in(version).traits());
        return all;
    }

    /** What exists in a version of the service. */
    private List<String> lines(int version) {
        List<String> lines = new ArrayList<>();
        objects.forEach((name, object) -> {
            if (object.existsIn(version)) {
                lines.add("object " + name);
                object.signatures().stream()
                        .filter(signature -> signature.since() <= version)
                        .forEach(signature ->
                                lines.add("method " + signature.in(version).shape()));
                object.fields().declarations(version).forEach(field -> lines.add("field " + name + "." + field));
            }
        });
        tables.declarations(version).forEach(declaration -> lines.add("stored " + declaration));
        tables.indexes().declarations(version).forEach(declaration -> lines.add("index " + declaration));
        lines.addAll(recorder.rules().declarations(version));
        return lines;
    }

    @Override
    public String toString() {
        return String.join("\n", lines(Version.NEWEST)) + "\n";
    }
}
