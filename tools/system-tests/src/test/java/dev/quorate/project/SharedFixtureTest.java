package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.project.Sources.Source;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests get their clusters, ports and time limits from one place, so that none fails on a busy machine. */
class SharedFixtureTest {
    /** The guides' examples are programs for users, who do not have the fixture. */
    private static final List<Source> TESTS = Sources.in("src/test/java").stream()
            .filter(source -> !source.name().equals(SharedFixtureTest.class.getName()))
            .filter(source -> !source.name().endsWith("Example"))
            .toList();

    /** @param exceptions the simple names of the classes that may break the rule */
    record Rule(String forbidden, String example, String advice, Set<String> exceptions) {
        Rule(String forbidden, String example, String advice) {
            this(forbidden, example, advice, Set.of());
        }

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
                        "A busy machine exceeds short limits. Wait without one: the whole test has a limit"),
                new Rule(
                        "(?s)\\A(?!.*\"partly-long\").*quorate\\.test\\.long",
                        "Boolean.getBoolean(\"quorate.test.long\") ? 8 : 2",
                        ".ci/nightly would leave out the long part. Use @FirstCasesInGate, or the tag partly-long"),
                new Rule(
                        "(?s)\\A(?!package dev\\.quorate\\.project).*(\"(\\.\\./)+(docs|starter|bft-|extensions|testing|\\.|[A-Z]+\\.md)[^\"]|Path\\.of\\(\"\\.\\.[/.]*\"|Path\\.of\\(\"\"\\)\\s*\\.toAbsolutePath\\(\\)\\s*\\.getParent)",
                        "Path.of(\"../docs/concepts.md\")",
                        ".ci/changed would miss a change to a file outside the module. Move the test to system-tests,"
                                + " or add the file to .ci/inputs.sh",
                        Set.of(
                                // These are in system-tests.
                                "ConfigurationPageTest",
                                "DocumentedCommandsTest",
                                // .ci/inputs.sh covers these.
                                "Auditor",
                                "CheckersAgreeTest",
                                "ProofCheckersAgreeTest",
                                "ClusterSamplesTest",
                                "CostCommandTest",
                                "Edit",
                                "GuideTerminal",
                                "InspectingTest",
                                "LostUsigGuideTest",
                                "ReceiptBordersTest",
                                "OldSignaturesTest",
                                "EditedAnswersTest",
                                "ReceiptsTest",
                                "ProcessTest",
                                "ReplicaProcessTest",
                                "TwentyChangesTest")),
                new Rule(
                        "\"java\\.home\"[^;]*[\"/]java\"|current\\(\\)\\s*\\.info\\(\\)\\s*\\.command\\(|Programs\\.JAVA,[^;]*\"-cp\"",
                        "Path.of(System.getProperty(\"java.home\"), \"bin\", \"java\")",
                        "Use Programs.java(main, options, arguments), or Programs.JAVA to run a jar or a module",
                        // test-support depends on its module.
                        Set.of("SoftwareUsigTest")),
                new Rule(
                        "Replica\\.builder\\(|<Replica> \\w+ = new |Replica\\[]",
                        "List<Replica> replicas = new ArrayList<>();",
                        "Replicas that a test starts by itself can leak, or halt unnoticed. Use TestCluster",
                        Set.of(
                                // These test the builder, or show it in a guide.
                                "CoresTest",
                                "LifecycleTest",
                                "Embedding",
                                "EmbeddingGuideTest",
                                // These run beside replicas in other processes.
                                "KilledFetcherTest",
                                "SmallHeapTest",
                                // TestCluster would rewrite the old cluster.yaml, and wait until the replicas have
                                // rejoined.
                                "EarlierReleasesTest",
                                // It tests code that gives each replica a folder of its own.
                                "WiringTest")));
    }

    @ParameterizedTest
    @MethodSource("rules")
    void testsUseTheSharedFixture(Rule rule) {
        assertThat(rule.isBrokenBy(rule.example())).isTrue();
        assertThat(TESTS.stream()
                        .filter(test -> rule.isBrokenBy(test.text()))
                        .map(test -> test.name().substring(test.packageName().length() + 1)))
                .as(rule.advice())
                .containsExactlyInAnyOrderElementsOf(rule.exceptions());
    }
}
