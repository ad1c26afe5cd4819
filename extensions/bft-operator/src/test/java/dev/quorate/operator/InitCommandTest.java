package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InitCommandTest {
    @TempDir
    private Path temporary;

    private int init(String... options) {
        List<String> words = new ArrayList<>(List.of("init", temporary.toString()));
        words.addAll(List.of(options));
        return new Terminal().run(words.toArray(String[]::new));
    }

    private void assertAdministrators(int keys, int threshold) throws IOException {
        ClusterFolder folder = new ClusterFolder(temporary);
        ClusterConfig config = folder.config();
        assertThat(config.administrators().keys()).hasSize(keys);
        assertThat(config.administrators().threshold()).isEqualTo(threshold);
        for (int number = 0; number < keys; number++) {
            assertThat(folder.administratorKey(number)).exists();
        }
    }

    @Test
    void aClusterHasOneAdministratorByDefault() throws IOException {
        assertThat(init()).isZero();

        assertAdministrators(1, 1);
    }

    @Test
    void withASoftwareUsigReplicasMayOnlyCrash() {
        assertThat(new Terminal().expect(0, "init", temporary.toString(), "--protocol", "minbft", "--usig", "ed25519"))
                .contains("1 that may crash")
                .doesNotContain("faulty");
    }

    @Test
    void twoOfThreeAdministratorsMayHaveToSign() throws IOException {
        assertThat(init("--admins", "3", "--threshold", "4")).isEqualTo(2);
        assertThat(temporary).isEmptyDirectory();

        assertThat(init("--admins", "3", "--threshold", "2")).isZero();

        assertAdministrators(3, 2);
    }

    @Test
    void aWrongUsigSettingLeavesNothingInTheWayOfTheCorrectedCommand() {
        for (String wrong : List.of("countr=log", "counter=lug")) {
            assertThat(init("--protocol", "minbft", "--usig", "ed25519", "--usig-setting", wrong))
                    .isEqualTo(2);
            assertThat(temporary).isEmptyDirectory();
        }
        assertThat(init("--protocol", "minbft", "--usig", "ed25519", "--usig-setting", "counter=log"))
                .isZero();
    }

    @Test
    void refusesMoreClientsThanAReconfigurationHolds() {
        assertThat(new Terminal().expect(2, "init", temporary.toString(), "--clients", "5000"))
                .contains("from 1 to 4000");
        assertThat(temporary).isEmptyDirectory();
    }

    @Test
    void severalReplicasThatTolerateNoFaultNeedForce() {
        assertThat(init("--replicas", "3")).isEqualTo(2);
        assertThat(temporary).isEmptyDirectory();

        assertThat(init("--replicas", "3", "--force")).isZero();
    }
}
