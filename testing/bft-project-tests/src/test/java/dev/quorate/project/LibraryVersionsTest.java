package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.runtime.Library;
import dev.quorate.junit.Ports;
import dev.quorate.monitor.ReplicaEndpoint;
import dev.quorate.testing.Counter;
import dev.quorate.testing.Patience;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An application has chosen other versions of Quorate's libraries. The long tests get the real jars from Maven. */
class LibraryVersionsTest {
    @TempDir
    private Path dir;

    @ParameterizedTest
    @EnumSource
    void theAdviceAndTheGuideNameTheVersionOfTheBuild(Library library) {
        String property = library.name().replace("_", "").toLowerCase(Locale.ROOT) + ".version";
        String built = Sources.groups("<" + property + ">(.+)<", Sources.read(Sources.ROOT.resolve("pom.xml")))
                .get(0);
        String oldest = Sources.groups(
                        "(\\S+) \\| " + built + " ", Sources.read(Sources.ROOT.resolve("docs/guides/spring-boot.md")))
                .get(0);

        library.require(Library.class.getClassLoader());
        assertThatThrownBy(() -> library.require(ClassLoader.getPlatformClassLoader()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(" " + oldest + " or newer", "set the version to " + built + " ");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "com.google.protobuf:protobuf-java:3.25.5",
                "com.google.protobuf:protobuf-java:4.29.3",
                "org.bouncycastle:bcprov-jdk18on:1.72",
                "io.netty:netty-transport:4.1.118.Final",
                "io.netty:netty-handler:4.1.118.Final",
                "io.micrometer:micrometer-registry-prometheus:1.12.13",
                "com.fasterxml.jackson.core:jackson-core:2.17.2"
            })
    void aJarThatIsTooOldIsNamed(String artifact) throws Exception {
        assertThat(run(classPathWith(List.of(artifact))))
                .contains(
                        "refused: Quorate needs " + artifact.substring(0, artifact.indexOf(':')), "set the version to");
    }

    /** Each is the only jar of its library that the application has chosen. */
    @Tag("long")
    @Test
    void jarsThatAreNewEnoughWork() throws Exception {
        assertThat(run(classPathWith(List.of(
                        "com.google.protobuf:protobuf-java:4.31.1",
                        "org.bouncycastle:bcprov-jdk18on:1.78",
                        "io.netty:netty-handler:4.2.0.Final"))))
                .containsOnlyOnce("mixes the versions")
                .contains("the sum is 7");
    }

    @Tag("long")
    @Test
    void aMissingModuleIsNamed() throws Exception {
        assertThat(run(classPathWith(List.of()), "--limit-modules=java.se"))
                .contains("refused: ", "--add-modules jdk.management ");
    }

    /** The application. */
    public static void main(String[] args) throws Exception {
        ClusterFolder folder = new ClusterFolder(Path.of(args[0]));
        try (ReplicaEndpoint endpoint =
                        ReplicaEndpoint.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                Replica replica = folder.start(0, new Counter());
                BftClient client = folder.connect(0)) {
            endpoint.watch(replica);
            Library.JACKSON.require(Library.class.getClassLoader());
            System.out.println(
                    "the sum is " + Counter.sum(client.invoke(Counter.add(7)).get()));
        } catch (ConfigException e) {
            System.out.println("refused: " + e.getMessage());
        }
    }

    private String classPathWith(List<String> artifacts) throws IOException, InterruptedException {
        List<Path> jars = new ArrayList<>(Programs.classPath());
        for (String artifact : artifacts) {
            Programs.assumeInstalled("mvn");
            Programs.run(new ProcessBuilder(
                            "mvn", "-q", "-N", "dependency:copy", "-Dartifact=" + artifact, "-DoutputDirectory=" + dir)
                    .directory(Sources.ROOT.toFile()));
            String[] parts = artifact.split(":", -1);
            assertThat(jars.removeIf(jar -> jar.getFileName().toString().matches(parts[1] + "-\\d.*")))
                    .isTrue();
            jars.add(dir.resolve(parts[1] + "-" + parts[2] + ".jar"));
        }
        return jars.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    private String run(String classPath, String... options) throws IOException, InterruptedException {
        ClusterFolder.create(
                dir,
                ClusterFolder.Choices.of(Protocol.PBFT).withLimits(Patience.limits()),
                List.of(Ports.address()),
                1);
        List<String> command = new ArrayList<>(List.of(Programs.JAVA, "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(options));
        command.addAll(List.of("-cp", classPath, LibraryVersionsTest.class.getName(), dir.toString()));
        return Programs.run(new ProcessBuilder(command));
    }
}
