package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.project.Sources.Source;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Comments of tests name other ones as {@code Class#method}. */
class NamedTestsTest {
    private static final Pattern NAME = Pattern.compile("(\\w+Test)#(\\w+)");

    @Test
    void eachTestThatACommentNamesExists() {
        Map<String, String> tests = Sources.withStarterIn("src/test/java").stream()
                .collect(Collectors.toMap(Source::simpleName, Source::text, String::concat));

        List<MatchResult> named = tests.values().stream()
                .flatMap(source -> NAME.matcher(source).results())
                .toList();

        assertThat(named)
                .hasSizeGreaterThan(40)
                .allSatisfy(name ->
                        assertThat(tests.get(name.group(1))).as(name.group()).contains("void " + name.group(2) + "("));
    }
}
