package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.project.Sources.Source;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The audit guide names checks that exist for each security promise: invariants of the simulator, or test classes. */
class SecurityPageTest {
    private final List<String> checks = rows("docs/internals/auditing.md", "| Promise | Checks |");

    @Test
    void eachPromiseHasARowOfChecks() {
        List<String> promises = rows("docs/reference/promises.md", "| Promise | Also assumes |").stream()
                .map(row -> row.replaceFirst("^\\| \\*\\*(.+?)\\.\\*\\* .*", "$1"))
                .toList();

        assertThat(promises).hasSizeGreaterThan(30).doesNotHaveDuplicates();
        assertThat(checks).map(row -> row.substring(2, row.indexOf(" |"))).containsExactlyElementsOf(promises);
    }

    @Test
    void eachRowNamesChecksThatExist() {
        List<String> known = knownChecks();

        for (String row : checks) {
            String names = row.substring(row.lastIndexOf("| ") + 2, row.lastIndexOf(" |"));
            assertThat(names.split(", ", -1)).as(row).isSubsetOf(known);
        }
    }

    /** The rows of all tables with this header. */
    private static List<String> rows(String page, String header) {
        List<String> rows = new ArrayList<>();
        boolean isInTable = false;
        for (String line : Pages.lines(page)) {
            if (isInTable && line.startsWith("| ")) {
                rows.add(line);
            }
            isInTable = line.equals(header) || (isInTable && !line.isEmpty());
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
