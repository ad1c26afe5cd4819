package dev.quorate.simulator.steady;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CrossingTest {
    private static Setting setting(Protocol protocol, int f, long seed, int seconds) {
        return new Setting(protocol, f, seed, OptionalInt.of(seconds), Limits.defaults());
    }

    private static Row measure(String name, Setting setting) {
        return new Table().measure(Crossing.parse(name).orElseThrow(), setting);
    }

    @ParameterizedTest
    @CsvSource({"'unseats,deaf@thin', 'deaf,unseats@thin'", "healthy@small-calls, healthy@small-calls"})
    void aNameCombinesAnyPartsInAnyOrder(String typed, String name) {
        assertThat(Crossing.parse(typed).map(Case::name)).contains(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "@", "@thin", "deaf", "deaf@", "deaf@nowhere", "daft@thin", "deaf,full@thin"})
    void anythingElseIsAPattern(String typed) {
        assertThat(Crossing.parse(typed)).isEmpty();
    }

    @Test
    void withoutAPatternEachNamedCaseRunsInOneSetting() {
        List<Setting> settings = List.of(setting(Protocol.MINBFT, 1, 1, 1), setting(Protocol.MINBFT, 2, 1, 1));

        Table sample = Table.sites(Pattern.compile(""), settings);
        Table whole = Table.sites(Pattern.compile(".+"), settings);

        assertThat(sample.names()).isEqualTo(whole.names());
        assertThat(whole.size() - sample.size())
                .isEqualTo(Crossing.named(scene -> !scene.hasFastLinks()).size());
    }

    /** Small calls need no turn, so there is nothing to ration. */
    @Test
    @Tag("long")
    void aRowMissesItsGoalIfAPartHasNotActed() {
        Row row = measure("rations,keeps-asking@small-calls", setting(Protocol.MINBFT, 1, 1, 1));

        assertThat(row.goals()).isEqualTo("kept, % >= 85.0, acts >= 1: **missed**");
    }

    /** The faulty primary has the short tenure, and then one long tenure in three. */
    @Test
    @Tag("long")
    void colludersLeaveCorrectClientsTheTenuresOfCorrectPrimaries() {
        Row row = measure("starves,chatters,unseats@small-calls", setting(Protocol.MINBFT, 1, 1, 120));

        assertThat(row.isMet()).as(row::goals).isTrue();
        assertThat(row.get(Figure.KEPT)).isLessThan(70);
    }

    @Test
    @Tag("long")
    void aSearchRepeatsItselfAndReturnsItsWorstAttempt() {
        Setting setting = setting(Protocol.MINBFT, 1, 3, 5);
        List<Row> tried = new ArrayList<>();

        Row worst = new AttackSearch(setting).run(4, tried::add).orElseThrow();

        assertThat(tried).hasSize(4).contains(worst);
        assertThat(tried)
                .filteredOn(row -> row.get(Figure.ACTS) > 0 && row.isMet() == worst.isMet())
                .allMatch(row -> row.get(Figure.KEPT) >= worst.get(Figure.KEPT));
        assertThat(new AttackSearch(setting).run(4, row -> {}).map(Row::name)).contains(worst.name());
    }
}
