package dev.quorate.benchmark.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResultsTest {
    @Test
    void ratiosAreTakenWithinEachRound() {
        Results results = new Results(Call.WRITES, List.of("ours", "theirs"));
        for (int[] rates : new int[][] {{100, 50}, {200, 400}, {900, 300}}) {
            results.add(new Load(1, 64), "theirs", new Turn(rates[1], 1, 80, 240, List.of(1.0)));
            results.add(new Load(1, 64), "ours", new Turn(rates[0], 3, 40, 160, List.of(1.0, 0.5)));
        }
        StringWriter text = new StringWriter();

        results.print(new PrintWriter(text), true);

        assertThat(text.toString().replaceAll(" +", " ").lines())
                .contains(
                        "1x64 ours 200 3.00 40 1.000 0.500",
                        "1x64 theirs 2.00 (0.50-3.00) 3.00 (3.00-3.00) 0.50 (0.50-0.50)",
                        "1x64 theirs 1.60 +- 4.28 3.00 +- 0.00 0.50 +- 0.00");
    }
}
