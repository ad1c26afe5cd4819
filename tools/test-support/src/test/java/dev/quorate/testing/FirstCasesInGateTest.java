package dev.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FirstCasesInGateTest {
    private static final List<Integer> RUN = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @FirstCasesInGate(2)
    @ValueSource(ints = {1, 2, 3})
    void onlyTheLongSuiteRunsLaterCases(int number) {
        RUN.add(number);
    }

    @AfterAll
    static void compare() {
        boolean isLong = System.getProperty("quorate.test.lock") != null;

        assertThat(RUN).isEqualTo(isLong ? List.of(1, 2, 3) : List.of(1, 2));
    }
}
