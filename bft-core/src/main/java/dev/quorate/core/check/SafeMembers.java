package dev.quorate.core.check;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.constant.ClassDesc;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/** The members of the JDK that are known to be deterministic. The file {@code safe-members.txt} lists them, and explains its format. */
final class SafeMembers {
    /** @param changedOperand the operand that the method changes, counting the receiver; -1 for none */
    record Entry(int changedOperand) {
        static final Entry READS = new Entry(-1);
    }

    /** The members of each class, each between two spaces. They are searched in place, which keeps the start short. */
    static final Map<String, String> BY_CLASS = read();

    private SafeMembers() {}

    private static Map<String, String> read() {
        try (InputStream in = SafeMembers.class.getResourceAsStream("safe-members.txt")) {
            String text = new String(in.readAllBytes(), StandardCharsets.US_ASCII);
            Map<String, String> classes = new HashMap<>();
            for (String line :
                    text.replace("\r", "").replace("\n ", " ").lines().toList()) {
                if (line.startsWith("java")) {
                    int end = line.indexOf(' ');
                    classes.put(line.substring(0, end), line.substring(end) + " ");
                }
            }
            return classes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static boolean hasField(Class<?> owner, String name) {
        return owner.isEnum() || Trust.isOfLogging(owner) || find(owner, name).isPresent();
    }

    /** A method is safe if its class or a supertype lists it. */
    static Optional<Entry> find(Call call) {
        if (call.isConstructor() && Throwable.class.isAssignableFrom(call.owner())) {
            return Optional.of(Entry.READS);
        } else if (call.owner().isEnum() && call.name().matches("values|valueOf")) {
            return Optional.of(Entry.READS);
        }
        StringJoiner overload = new StringJoiner(",", call.name() + "(", ")");
        for (ClassDesc parameter : call.type().parameterList()) {
            overload.add(parameter.displayName());
        }
        for (Class<?> type : Classes.withSupertypes(call.owner())) {
            Optional<Entry> entry = find(type, call.name()).or(() -> find(type, overload.toString()));
            if (entry.isPresent() || call.isConstructor()) {
                return entry;
            }
        }
        return Optional.empty();
    }

    private static Optional<Entry> find(Class<?> owner, String member) {
        String members = BY_CLASS.getOrDefault(owner.getName(), "");
        int changing = members.indexOf(" " + member + "!");
        if (changing >= 0) {
            char operand = members.charAt(changing + member.length() + 2);
            return Optional.of(new Entry(operand == ' ' ? 0 : operand - '0'));
        }
        return members.contains(" " + member + " ") ? Optional.of(Entry.READS) : Optional.empty();
    }
}
