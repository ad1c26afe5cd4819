package dev.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GateReportTest {
    @TempDir
    private Path root;

    @Test
    void itNamesTheSlowestAndTheSkippedOfThisBuildInNestedModules() throws IOException {
        Path reports = Files.createDirectories(root.resolve("extensions/module/target/surefire-reports"));
        Files.writeString(reports.resolve("TEST-a.xml"), """
            <testsuite>
              <testcase classname="a.ATest" name="once" time="3"/>
              <testcase classname="a.ATest" name="twice(int)[1]" time="2"/>
              <testcase classname="a.ATest" name="twice(int)[2]" time="2.5"/>
              <testcase classname="a.ATest" name="never" time="0"><skipped message="swtpm is missing"/></testcase>
              <testcase classname="a.ATest" name="neither" time="0">
                <skipped>org.opentest4j.TestAbortedException: Assumption failed: swtpm is missing</skipped>
              </testcase>
            </testsuite>""");
        Path earlier =
                Files.writeString(reports.resolve("TEST-b.xml"), "<testcase classname='BTest' name='old' time='9'/>");
        Files.setLastModifiedTime(earlier, FileTime.fromMillis(0));

        assertThat(GateReport.lines(root, Instant.ofEpochSecond(1)))
                .containsExactly(
                        "The slowest tests:",
                        "    4.5 s  ATest.twice",
                        "    3.0 s  ATest.once",
                        "Skipped:",
                        "  swtpm is missing",
                        "      2 of ATest");
    }
}
