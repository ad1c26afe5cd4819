package dev.quorate.gateway.http;

import java.util.List;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** What a forger may do to a gateway's answer without any key. */
final class AnswerEdits {
    private static final Pattern TOKEN = Pattern.compile("\"[^\"]{0,20}\"|\\d+|true");

    private static final List<String> INSERTIONS = List.of(
            "0", " ", "\n", "\n> ", "\t", "\u00a0", "\u200b", "\u202e", "\\u0030", "\\n", "\"", ",", "-", "e0", "{",
            "}");

    private AnswerEdits() {}

    /** Up to two changes of the content, and up to three disguises. */
    static String of(String answer, String receipt, Random random) {
        String edited = answer;
        for (int left = 1 + random.nextInt(2); left > 0; left--) {
            edited = change(edited, random);
        }
        for (int left = random.nextInt(4); left > 0; left--) {
            edited = disguise(edited, receipt, random);
        }
        return edited;
    }

    private static String change(String text, Random random) {
        List<MatchResult> tokens = TOKEN.matcher(text)
                .region(0, Math.max(0, text.indexOf("\"receipt\"")))
                .results()
                .toList();
        if (tokens.isEmpty()) {
            return text;
        }
        MatchResult token = pick(tokens, random);
        String old = token.group();
        int at = random.nextInt(old.length() + 1);
        String changed = switch (random.nextInt(6)) {
            case 0 -> old.startsWith("\"") ? old.replace("\"", "") : "\"" + old + "\"";
            case 1 -> pick(List.of("null", "false", "\"77\"", "77", "[" + old + "]", "{}"), random);
            case 2 -> old.replace(' ', '\u00a0');
            default -> old.substring(0, at) + pick(INSERTIONS, random) + old.substring(at);
        };
        return text.substring(0, token.start()) + changed + text.substring(token.end());
    }

    private static String disguise(String text, String receipt, Random random) {
        return switch (random.nextInt(11)) {
            case 0 -> text.replaceFirst("\\{", "{ ");
            case 1 -> text.replace("\"receipt\"", "\"Receipt\"");
            case 2 -> text.replace("\"receipt\"", "\"r\\u0065ceipt\"");
            case 3 -> text.replace("\\n", " ");
            case 4 -> text.replace("\\n", "\\n\n");
            case 5 -> text.replaceFirst("\\{", "{\"result\":null,");
            case 6 -> text.replaceFirst("}\\s*$", ",\"result\":\"77\"}");
            case 7 -> text.replaceFirst("(?s)\"result\".*?(?=\"receipt\")", "");
            case 8 -> text.replaceFirst("(?s),\"receipt\".*", "}\n") + receipt;
            case 9 -> "{}\n" + text;
            default -> "\ufeff" + text;
        };
    }

    private static <T> T pick(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
