package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of all pages can be pasted into an interactive Bash or zsh, with GNU's tools or with those of macOS. */
class PortableCommandsTest {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\w*)\n(.*?)^ *```$");
    private static final Pattern QUOTED = Pattern.compile("(?s)\\\\.|'[^']*'|\"(?:\\\\.|[^\"\\\\])*+\"");
    private static final String IN_A_SENTENCE =
            "`((?:kv|mvn|curl|java|git|kubectl|docker|openssl|simulate|(?:\\.|\\.ci|bft-[a-z-]+)/[a-z-]+) [^`\n]+)`";

    private record Rule(String reason, Pattern pattern) {
        Rule(String reason, String regex) {
            this(reason, Pattern.compile(regex, Pattern.MULTILINE));
        }
    }

    private static final List<Rule> OUTSIDE_QUOTES = List.of(
            new Rule("an interactive zsh has no comments", "(^|\\s)#"),
            new Rule("a quote is open", "['\"]"),
            new Rule("zsh refuses a pattern that matches no file", "(?<!\\$)\\?|(?:\\*|\\[\\S+\\])(?!\\.pid)"),
            new Rule("zsh takes =word for the path of a program", "\\s=\\S"),
            new Rule("zsh does not split a variable into words", "(^|[;|&]|\\bdo|\\bin) *\\$\\{?[A-Za-z]"),
            new Rule(
                    "zsh reserves the name",
                    "(^|[\\s;])(status|path|argv|options|commands|prompt|signals|USERNAME)(=| in )"),
            new Rule("it closes the terminal", "(^|[;|&]) *(exit\\b|set -\\w*e)"),
            new Rule("only Bash has it", "\\b(mapfile|readarray|shopt|export -f|read -\\w*[ap]|wait -n)\\b"),
            new Rule(
                    "only GNU's tools have it",
                    "\\b(sed -i|grep -\\w*P|date -d|stat -c|base64 -w|install -D\\b|head -n -|sha256sum|nproc|(?<!-)timeout \\d)"));

    private static final List<Rule> ALSO_IN_DOUBLE_QUOTES = List.of(
            new Rule("zsh numbers arrays from 1", "\\w=\\(|\\$\\{?\\w+\\["),
            new Rule("! recalls the history", "(?<!\\$)![^\\s=]"),
            new Rule("zsh takes the letter after $name: for a modifier", "\\$\\w+:[A-Za-z]"));

    @Test
    void everyCommandMeansTheSameInBashAndZsh() {
        List<String> commands = pages(Sources.ROOT.toFile())
                .flatMap(page -> commands(Sources.read(page.toPath())))
                .toList();

        assertThat(commands).hasSizeGreaterThan(300);
        assertThat(commands.stream().flatMap(PortableCommandsTest::faults)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kv demo  # in the terminal", "# first", "echo it's", "curl host/read?limit=1", "mvn -Dtest=Pbft*",
                        "[ a == b ]",
                "for n in $all; do :; done", "flags='-a -b'; ls $flags", "status=1", "false || exit 1", "read -p name",
                        "sed -i s/a/b/ file",
                "echo \"${firms[0]}\"", "mvn -pl \"!:bft-bom\"", "docker push $image:latest"
            })
    void aCommandThatDiffersIsFound(String command) {
        for (String page : List.of("```\n" + command + "\n```", "```console\n$ " + command + "\n```")) {
            assertThat(commands(page).flatMap(PortableCommandsTest::faults)).hasSize(1);
        }
    }

    private static Stream<File> pages(File file) {
        if (!file.isDirectory()) {
            return Stream.of(file).filter(page -> page.getName().endsWith(".md"));
        }
        return Stream.of(file.listFiles((folder, name) -> !name.matches("target|java|\\.git|\\.evidence")))
                .flatMap(PortableCommandsTest::pages);
    }

    private static Stream<String> commands(String page) {
        Stream<String> inBlocks = BLOCK.matcher(page).results().flatMap(block -> switch (block.group(1)) {
            case "", "sh", "bash", "zsh", "shell" -> Stream.of(block.group(2));
            case "console" ->
                Stream.of(String.join("", Sources.groups("(?m)^\\$ " + GuideReader.COMMAND, block.group(2))));
            default -> Stream.empty();
        });
        return Stream.concat(inBlocks, Sources.groups(IN_A_SENTENCE, page).stream());
    }

    private static Stream<String> faults(String command) {
        String unquoted = QUOTED.matcher(command).replaceAll("_");
        String expanded =
                QUOTED.matcher(command).replaceAll(text -> text.group().startsWith("\"") ? "$0" : "_");
        List<Rule> ofSeveralWords = Sources.groups("(\\w+)=['\"][^'\"]* ", command).stream()
                .map(name -> new Rule("zsh does not split $" + name + " into words", "\\$\\{?" + name + "\\b"))
                .toList();
        return Stream.of(
                        broken(OUTSIDE_QUOTES, unquoted),
                        broken(ofSeveralWords, unquoted),
                        broken(ALSO_IN_DOUBLE_QUOTES, expanded))
                .flatMap(rules -> rules)
                .map(rule -> rule.reason() + ": " + command);
    }

    private static Stream<Rule> broken(List<Rule> rules, String text) {
        return rules.stream().filter(rule -> rule.pattern().matcher(text).find());
    }
}
