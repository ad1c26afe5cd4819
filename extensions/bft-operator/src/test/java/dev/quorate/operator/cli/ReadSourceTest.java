package dev.quorate.operator.cli;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.testing.ClusterKeys;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ReadSourceTest {
    /** A client with an old configuration catches up just when a command starts. */
    @Test
    void theViewIsOfThePinnedReplicaEvenIfTheClientChangesEpochsMeanwhile(@TempDir Path directory) {
        AtomicReference<ClusterConfig> known =
                new AtomicReference<>(ClusterKeys.of(4, 1).config());
        ClusterConfig later = ClusterKeys.of(4, 1).config();
        BftClient client = (BftClient) Proxy.newProxyInstance(
                BftClient.class.getClassLoader(),
                new Class<?>[] {BftClient.class},
                (self, method, arguments) -> method.getName().equals("cluster") ? known.getAndSet(later) : self);
        ReadSource source = CommandLine.populateCommand(new ReadSource(), "--read-from", "3");

        assertThatThrownBy(() -> source.open(client, directory))
                .isInstanceOf(CliException.class)
                .hasMessageContaining("another key");
    }
}
