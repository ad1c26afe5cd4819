package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.quorate.core.config.ChangeText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressTest {
    @ParameterizedTest
    @CsvSource({"10.0.0.7:17000, 10.0.0.7, 17000", "[fd23::14]:10, fd23::14, 10", "a.example:1, a.example, 1"})
    void anAddressIsPrintedAsItIsRead(String text, String host, int port) {
        assertThat(Address.parse(text)).isEqualTo(new Address(host, port)).hasToString(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"fd23::14:10", "[fd23::14]", "host", "host:", ":1", "", "host:http", "[fd23::14:1"})
    void anAddressWithoutHostOrPortIsRefused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> Address.parse(text));
    }

    @Test
    void noReplicaGetsAnotherSpellingOfATakenAddress(@TempDir Path path) throws IOException {
        List<String> addresses = List.of("[fd23::10]:1", "[fd23::11]:1", "[fd23::12]:1", "[fd23::13]:1");
        ClusterConfig config = ClusterFolder.create(
                        path, ClusterFolder.Choices.of(Protocol.PBFT), addresses, 1, Versions.newest(0))
                .config();
        ReplicaId moving = new ReplicaId(1);

        assertThatIllegalArgumentException()
                .isThrownBy(ClusterChange.of(config).moveReplica(moving, "FD23:0:0:0:0:0:0:10", 1)::next)
                .withMessageContaining("that is the address of replica 0");
        assertThat(ChangeText.lines(
                        config,
                        ClusterChange.of(config)
                                .moveReplica(moving, "fd23::10", 2)
                                .next()))
                .containsExactly("replica 1 moves from [fd23::11]:1 to [fd23::10]:2");
    }
}
