package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.simulator.observation.Invariant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Ties docs/internals/invariants.md to the code. */
final class InvariantsPageTest {
    private static final Path PAGE = Sources.ROOT.resolve("docs/internals/invariants.md");

    private static List<String[]> rows() throws IOException {
        return Files.readAllLines(PAGE).stream()
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.substring("| ".length()).split(" \\| ", -1))
                .toList();
    }

    @Test
    void theTablesHaveEachInvariantOnce() throws IOException {
        assertThat(rows().stream().map(row -> row[0]))
                .containsExactlyInAnyOrderElementsOf(Arrays.stream(Invariant.values())
                        .map(invariant -> "`" + invariant.label() + "`")
                        .toList());
    }

    @Test
    void eachStepOfTheArgumentForMinBftHasAnInvariant() throws IOException {
        List<String> steps = Pattern.compile("\\*\\*([LP]\\d+):")
                .matcher(Files.readString(PAGE.resolveSibling("minbft-argument.md")))
                .results()
                .map(step -> step.group(1))
                .toList();

        assertThat(steps).isNotEmpty();
        assertThat(rows().stream().filter(row -> row.length > 2).flatMap(row -> Arrays.stream(row[2].split(", ", -1))))
                .containsAll(steps);
    }
}
