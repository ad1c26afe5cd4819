package dev.quorate.objects.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.deals.Deals;
import com.example.deals.Server;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.Protocol;
import dev.quorate.junit.ServiceJar;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One test runs two versions of the same classes. */
class TwoVersionsTest {
    private static final String FIRST_VERSION = """
            package com.example.deals;

            import dev.quorate.objects.*;

            interface Deals {
                long book(String party);
            }

            class Server implements Deals {
                private final StoredQueue<String> deals = new StoredQueue<>();

                static ObjectService service() {
                    return ObjectService.of(Deals.class, Server::new);
                }

                public long book(String party) {
                    return deals.add(party);
                }
            }
            """;

    @TempDir
    Path folder;

    private Path compileFirstVersion() throws IOException {
        Path source = Files.writeString(folder.resolve("Server.java"), FIRST_VERSION);
        Path classes = folder.resolve("classes");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", classes.toString(), source.toString()))
                .isZero();
        return classes;
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aNewIndexAndNewTimersRollOut(Protocol protocol) throws IOException {
        Path jar = compileFirstVersion();
        try (ServiceJar deployed = ServiceJar.open(jar, "com.example.deals.Server", "service");
                TestCluster cluster =
                        TestCluster.of(deployed).protocol(protocol).open()) {
            Deals deals = ObjectClient.of(Deals.class, cluster.client(0));
            cluster.upgradeInTurn(Server::service, () -> deals.book("ann"));
            cluster.change(ClusterChange::raiseServiceVersion);

            assertThat(deals.book("bob")).isEqualTo(cluster.config().n());
            assertThat(deals.indexed()).isOne();
            String description = ((ObjectService) deployed.get()).description();
            assertThat(description).doesNotContain("parties");
            Server.service().requireSideBySideWith(description, 0);
        }
    }

    @Test
    void aWrongPathDoesNotLoadTheTestsOwnVersion() {
        assertThatThrownBy(() -> ServiceJar.open(folder.resolve("typo.jar"), Server.class.getName(), "service"))
                .hasMessageContaining("check the path");
    }
}
