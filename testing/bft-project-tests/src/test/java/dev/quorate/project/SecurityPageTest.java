package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.project.Sources.Source;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each promise in docs/SECURITY.md names checks that exist: invariants of the simulator, or test classes. */
class SecurityPageTest {
    private static final String HEADER = "| promise | also assumes | check |";

    @Test
    void eachPromiseNamesChecksThatExist() {
        List<String> known = knownChecks();
        List<String> promises = promises();

        assertThat(promises).hasSizeGreaterThan(30);
        for (String promise : promises) {
            String checks = promise.substring(promise.lastIndexOf("| ") + 2, promise.lastIndexOf(" |"));
            assertThat(checks.split(", ", -1)).as(promise).isSubsetOf(known);
        }
    }

    /** The rows of all tables of promises. */
    private static List<String> promises() {
        List<String> rows = new ArrayList<>();
        boolean isInTable = false;
        for (String line : Pages.lines("docs/SECURITY.md")) {
            if (isInTable && line.startsWith("| ")) {
                rows.add(line);
            }
            isInTable = line.equals(HEADER) || (isInTable && !line.isEmpty());
        }
        return rows;
    }

    /** Each name is in backticks, as on the page. The simulator's tests tie the table of invariants to the code. */
    private static List<String> knownChecks() {
        List<String> names = new ArrayList<>();
        for (String line : Pages.lines("docs/internals/invariants.md")) {
            if (line.startsWith("| `")) {
                names.add(line.substring(2, line.indexOf(" |")));
            }
        }
        for (Source source : Sources.withStarterIn("src/test/java")) {
            names.add("`" + source.simpleName() + "`");
        }
        return names;
    }
}
