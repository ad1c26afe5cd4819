package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Tag("long")
@EnabledOnOs(OS.LINUX)
@Timeout(3600)
class SoakTest {
    @Test
    void oneRoundLosesNoWrite() {
        Cli.Ended ended = Cli.run("soak", "--protocol", "minbft", "--minutes", "0");

        assertThat(ended.exitCode()).as("%s", ended).isZero();
        assertThat(ended.out())
                .containsPattern("round 1: none of [1-9]\\d+ writes is lost; disk [1-9]")
                .contains("too short");
    }
}
