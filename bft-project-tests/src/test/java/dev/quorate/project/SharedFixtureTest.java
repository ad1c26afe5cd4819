package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.project.Sources.Source;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests get their ports and time limits from {@code bft-test-support}, so that none fails on a busy machine. */
class SharedFixtureTest {
    /** The guides' examples are programs for users, who do not have the fixture. */
    private static final List<Source> TESTS = Sources.in("src/test/java").stream()
            .filter(source -> !source.name().equals(SharedFixtureTest.class.getName()))
            .filter(source -> !source.name().endsWith("Example"))
            .toList();

    record Rule(String forbidden, String example, String advice) {
        boolean isBrokenBy(String code) {
            return Pattern.compile(forbidden).matcher(code).find();
        }

        @Override
        public String toString() {
            return example;
        }
    }

    static Stream<Rule> rules() {
        return Stream.of(
                new Rule(
                        "new (java\\.net\\.)?ServerSocket\\(|FreePorts",
                        "new ServerSocket(0)",
                        "Another process can take a port that was only probed. Use Ports.next() or Ports.listen()"),
                new Rule(
                        "org\\.awaitility\\.Awaitility|\\.atMost\\(",
                        "import static org.awaitility.Awaitility.await;",
                        "A busy machine exceeds short limits. Use Patience.eventually()"),
                new Rule(
                        "\\.(get|await|waitFor)\\(\\s*\\w+,\\s*(TimeUnit\\.)?SECONDS\\)",
                        "result.get(10, TimeUnit.SECONDS)",
                        "A busy machine exceeds short limits. Wait without one: the whole test has a limit"));
    }

    @ParameterizedTest
    @MethodSource("rules")
    void noTestHasItsOwnPortsOrLimits(Rule rule) {
        assertThat(rule.isBrokenBy(rule.example())).isTrue();
        assertThat(TESTS.stream().filter(test -> rule.isBrokenBy(test.text())).map(Source::name))
                .as(rule.advice())
                .isEmpty();
    }
}
