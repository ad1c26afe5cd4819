package dev.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildReportTest {
    @TempDir
    private Path root;

    @Test
    void itCountsThisBuildsTestsAndNamesOnlyTheSkipsThatLackAPrerequisite() throws IOException {
        Path reports = Files.createDirectories(root.resolve("extensions/module/target/surefire-reports"));
        Files.writeString(reports.resolve("TEST-a.xml"), """
            <testsuite>
              <testcase classname="a.ATest" name="once" time="3"/>
              <testcase classname="a.ATest" name="twice(int)[1]" time="2"/>
              <testcase classname="a.ATest" name="twice(int)[2]" time="2.5"/>
              <testcase classname="a.ATest" name="never" time="0"><skipped message="swtpm is missing"/></testcase>
              <testcase classname="a.TpmTest" name="neither" time="0">
                <skipped>org.opentest4j.TestAbortedException: Assumption failed: swtpm is missing
                  at dev.quorate.testing.Swtpm.start
                  at dev.quorate.usig.testkit.Workbench.open</skipped>
              </testcase>
              <testcase classname="a.ATest" name="later" time="0"><skipped message="runs with -Plong"/></testcase>
              <testcase classname="a.ATest" name="clause" time="0">
                <skipped>Assumption failed: only for durable USIGs
                  at org.junit.jupiter.api.Assumptions.assumeTrue
                  at dev.quorate.usig.testkit.RestartContract.clause</skipped>
              </testcase>
              <testcase classname="a.ATest" name="wrong" time="1"><failure/></testcase>
              <testcase classname="a.ATest" name="thrown" time="1"><error/></testcase>
            </testsuite>""");
        Path earlier =
                Files.writeString(reports.resolve("TEST-b.xml"), "<testcase classname='BTest' name='old' time='9'/>");
        Files.setLastModifiedTime(earlier, FileTime.fromMillis(0));

        assertThat(BuildReport.lines(root, Instant.ofEpochSecond(1), 2))
                .containsExactly(
                        "The slowest tests:",
                        "    4.5 s  ATest.twice",
                        "    3.0 s  ATest.once",
                        "Skipped for a missing prerequisite (see CONTRIBUTING.md):",
                        "  swtpm is missing: ATest, TpmTest",
                        "Tests                 passed  failed  skipped",
                        "  module                   3       2        4",
                        "Tests run: 9, Failures: 1, Errors: 1, Skipped: 4");
    }

    @Test
    void copiesOfReportsInTheEvidenceDoNotCount() throws IOException {
        Path copies = Files.createDirectories(root.resolve(".evidence/52317ae7/surefire-reports"));
        Files.writeString(copies.resolve("TEST-a.xml"), "<testcase classname='ATest' name='copied' time='1'/>");

        assertThat(BuildReport.lines(root, Instant.EPOCH, 0)).containsExactly("No test ran.");
    }
}
