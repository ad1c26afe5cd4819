package dev.quorate.objects;

import dev.quorate.objects.codec.Shape;
import dev.quorate.objects.codec.UnfitException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/**
 * One version of a service in words, and whether it can follow another. A replica's start and a user's test make the same checks.
 *
 * <pre>
 * object Accounts
 * method Accounts.deposit(String, long) long
 * field Accounts.vault long
 * stored Accounts.balances StoredMap&lt;String, Long&gt;
 * </pre>
 */
final class Description {
    private static final char BYTE_ORDER_MARK = 0xfeff;

    private final SortedMap<String, HostedObject> objects;
    private final Methods methods;
    private final Tables tables;

    Description(SortedMap<String, HostedObject> objects, Methods methods, Tables tables) {
        this.objects = objects;
        this.methods = methods;
        this.tables = tables;
    }

    /** Throws an {@link UnfitException} that names every line of {@code earlier} that this version cannot follow. */
    void requireCompatibleWith(String earlier) {
        List<String> lines = earlier.replace(BYTE_ORDER_MARK, ' ')
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
        if (lines.isEmpty() || !lines.get(0).startsWith("object ")) {
            throw new UnfitException("this text is no description: pass what description() of the earlier version gave,"
                    + " saved as UTF-8");
        }
        check(lines);
    }

    /** The same for the declarations of stored collections. */
    void requireReadable(List<String> declarations) {
        check(declarations.stream().map(declaration -> "stored " + declaration).toList());
    }

    private void check(List<String> lines) {
        Set<String> mistakes = new LinkedHashSet<>();
        for (String line : lines) {
            String[] words = line.split(" ", 2);
            String declaration = words[words.length - 1];
            try {
                check(words[0], declaration);
            } catch (UnfitException e) {
                mistakes.add(declaration.split("[ (]", 2)[0] + ": " + e.getMessage());
            }
        }
        if (!mistakes.isEmpty()) {
            throw new UnfitException(String.join("\n", mistakes));
        }
    }

    private void check(String kind, String declaration) {
        String[] parts = declaration.split("[. ]", 3);
        if (kind.equals("object")) {
            object(declaration);
        } else if (kind.equals("method")) {
            methods.requireServes(declaration);
        } else if (kind.equals("stored")) {
            tables.requireReadable(declaration);
        } else if (kind.equals("field") && parts.length == 3) {
            object(parts[0]).fields().reader(parts[1], Shape.parse(parts[2]));
        } else {
            throw new UnfitException("this line is no part of a description: use the text unchanged");
        }
    }

    private HostedObject object(String name) {
        if (!objects.containsKey(name)) {
            throw new UnfitException("this version has no such object: add it, or rename its interface with @KnownAs");
        }
        return objects.get(name);
    }

    @Override
    public String toString() {
        List<String> lines = new ArrayList<>();
        objects.forEach((name, object) -> {
            lines.add("object " + name);
            object.signatures().forEach(signature -> lines.add("method " + signature.shape()));
            object.fields().declarations().forEach(field -> lines.add("field " + name + "." + field));
        });
        tables.declarations().forEach(declaration -> lines.add("stored " + declaration));
        return String.join("\n", lines) + "\n";
    }
}
