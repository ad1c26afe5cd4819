package dev.quorate.core.config;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Versions;
import dev.quorate.core.proof.Excerpt;
import dev.quorate.crypto.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The one spelling of a configuration that administrators sign. It is printable ASCII that every YAML parser reads alike, so no
 * verdict depends on a parser. See docs/internals/decisions.md.
 */
public final class CanonicalText {
    /** A line that is empty or a comment, or a limit, as group 1, with the comment that follows it. */
    private static final Pattern COMMENT = Pattern.compile("(?m)^(?:(?:#.*)?\\n|(  \\w+: \\d+)  #.*)");

    private static final String ENCLOSED = "[\"\\[{][ -~]*[\"\\]}]";

    /** The lines of every level, including future ones: a key with or without a value, or something in quotes or brackets. */
    private static final Pattern LINE =
            Pattern.compile("(?:  )*+(?:- )?(?:\\w++:(?: [\\w.-]++| " + ENCLOSED + ")?|" + ENCLOSED + ")");

    private static final Pattern SIGNERS = Pattern.compile("# signers: [ -~]++\n");

    private CanonicalText() {}

    /** Returns the text that leads from {@code current} to {@code next}. For a released level, it must never change. */
    public static Bytes of(ClusterConfig current, ClusterConfig next) {
        return Excerpt.quotable(current, next, COMMENT.matcher(next.toYaml()).replaceAll("$1"));
    }

    /** Throws a {@link ConfigException} unless the text is canonical, as far as this release can tell. */
    public static void require(Bytes text, ClusterConfig inForce) {
        ClusterConfig next = NextConfigurations.parse(text);
        boolean isCanonical = next.versions().isOfLaterRelease()
                ? mayLeadTo(next.versions(), text, inForce)
                : text.equals(of(inForce, next));
        if (!isCanonical) {
            throw new ConfigException(
                    "the configuration's text was edited, or written by another program: make the change anew");
        }
    }

    /**
     * Whether a later release may have written the text for this cluster's next epoch, with these versions. This release cannot write
     * that text itself, so it checks the form that all levels keep, and uses no parser.
     */
    public static boolean mayLeadTo(Versions later, Bytes text, ClusterConfig inForce) {
        String[] parts = new String(text.unsafeArray(), StandardCharsets.ISO_8859_1).split("(?<=\n)\n", 2);
        String settings = parts[0];
        String head = "clusterId: \"" + inForce.clusterId().toHex() + "\"\nlevel: " + later.level()
                + "\nserviceVersion: " + later.service() + "\n";
        Pattern epoch = Pattern.compile(
                "\nepoch:\n  number: " + (inForce.epoch().number() + 1) + "\n(?:  renewals: \\d++\n)?+(?! )");
        return parts.length == 2
                && SIGNERS.matcher(parts[1]).matches()
                && settings.startsWith(head)
                && epoch.matcher(settings).find()
                && isWellFormed(
                        List.of(settings.substring(0, settings.length() - 1).split("\n", -1)));
    }

    private static boolean isWellFormed(List<String> lines) {
        List<String> keys = lines.stream()
                .filter(line -> !line.startsWith(" "))
                .map(line -> line.split(":", 2)[0])
                .toList();
        return lines.stream().allMatch(LINE.asMatchPredicate())
                && keys.stream().distinct().count() == keys.size();
    }
}
