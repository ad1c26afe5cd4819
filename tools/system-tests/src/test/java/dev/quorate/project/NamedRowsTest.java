package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.simulator.steady.Setting;
import dev.quorate.simulator.steady.Table;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A heuristic's javadoc names the row of {@code simulate steady} or {@code sites} that fails without it. */
class NamedRowsTest {
    private static final String ROW = "\\brow[\\s*]+\\{@code[\\s*]+([^}]+)}";

    /** Any other crossing of an attack and a scene runs only on request, so it guards nothing. */
    @Test
    void eachRowThatACommentNamesIsAStandardCase() {
        Pattern all = Pattern.compile(".+");
        List<Setting> settings = Stream.of(Protocol.values())
                .flatMap(protocol ->
                        Stream.of(1, 2).map(f -> new Setting(protocol, f, 1, OptionalInt.empty(), Limits.defaults())))
                .toList();
        List<String> standard = Stream.of(Table.steady(all, settings), Table.sites(all, settings))
                .flatMap(table -> table.names().stream())
                .toList();

        List<String> named = Sources.in("src/main/java").stream()
                .flatMap(source -> Sources.groups(ROW, source.text()).stream())
                .toList();

        assertThat(named).isNotEmpty().isSubsetOf(standard);
    }
}
