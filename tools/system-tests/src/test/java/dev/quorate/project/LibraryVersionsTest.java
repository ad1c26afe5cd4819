package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.Versions;
import dev.quorate.core.runtime.Library;
import dev.quorate.junit.ports.Ports;
import dev.quorate.monitor.ReplicaEndpoint;
import dev.quorate.testing.Counter;
import dev.quorate.testing.Patience;
import dev.quorate.testing.Programs;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.jar.JarFile;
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
                        "(\\S+) \\| " + built + " ", Sources.read(Sources.ROOT.resolve("docs/build/libraries.md")))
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
                "org.bouncycastle:bcprov-jdk18on:1.83",
                "org.slf4j:slf4j-api:1.7.36",
                "io.netty:netty-transport:4.1.118.Final",
                "io.netty:netty-handler:4.1.118.Final",
                "io.micrometer:micrometer-registry-prometheus:1.12.13",
                "tools.jackson.core:jackson-core:3.0.4"
            })
    void aJarThatIsTooOldIsNamed(String artifact) throws Exception {
        assertThat(run(classPathWith(false, artifact)))
                .contains(
                        "refused: Quorate needs " + artifact.substring(0, artifact.indexOf(':')), "set the version to");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"com.google.protobuf:protobuf-java:3.25.5", "io.netty:netty-codec-http:4.1.118.Final"})
    void anOldCopyBeforeTheRightOneIsNamed(String artifact) throws Exception {
        List<Path> both = classPathWith(true, artifact);
        both.addAll(Programs.classPath());

        assertThat(run(both)).contains("refused: Quorate needs " + artifact.substring(0, artifact.indexOf(':')));
    }

    /** Each is the only jar of its library that the application has chosen. */
    @Tag("long")
    @Test
    void jarsThatAreNewEnoughWork() throws Exception {
        assertThat(run(classPathWith(
                        false,
                        "com.google.protobuf:protobuf-java:4.31.1",
                        "org.bouncycastle:bcprov-jdk18on:1.84",
                        "io.netty:netty-handler:4.2.0.Final")))
                .containsOnlyOnce("mixes the versions")
                .contains("the sum is 7");
    }

    @Test
    void theVersionOfAnApplicationThatShadesOneJarIsNotTheLibrarys() throws Exception {
        List<URL> jars = new ArrayList<>();
        for (Path jar : Programs.classPath()) {
            if (artifactOf(jar).equals("netty-buffer")) {
                Path shaded = Files.copy(jar, dir.resolve("shop.jar"));
                try (FileSystem files = FileSystems.newFileSystem(shaded)) {
                    Files.writeString(
                            files.getPath(JarFile.MANIFEST_NAME),
                            "Implementation-Title: shop\nImplementation-Version: 1.0\n");
                }
                jars.add(0, shaded.toUri().toURL());
            } else {
                jars.add(jar.toUri().toURL());
            }
        }

        try (URLClassLoader loader =
                new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Library.NETTY.require(loader);
            assertThat(loader.getDefinedPackage("io.netty.buffer").getImplementationVersion())
                    .isEqualTo("1.0");
        }
    }

    @Tag("long")
    @Test
    void aMissingModuleIsNamed() throws Exception {
        assertThat(run(Programs.classPath(), "--limit-modules=java.se"))
                .contains("refused: ", "--add-modules jdk.management ");
    }

    /** The compiler may choose an overload that only a newer version has, in code that a short run does not reach. */
    @Tag("long")
    @Test
    void theOldestVersionsHaveAllThatQuorateCalls() throws Exception {
        List<Path> classPath = classPathWith(
                true,
                "com.google.protobuf:protobuf-java:4.31.1",
                "org.bouncycastle:bcprov-jdk18on:1.84",
                "io.netty:netty-codec-http:4.2.0.Final",
                "tools.jackson.core:jackson-databind:3.1.0",
                "io.micrometer:micrometer-registry-prometheus:1.13.0");

        assertThat(Linkage.missingOn(classPath)).isEmpty();
        assertThat(run(classPath)).contains("the sum is 7").doesNotContain("mixes");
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

    /** This test's class path, with these artifacts in place of the versions of the build. */
    private List<Path> classPathWith(boolean isTransitive, String... artifacts) throws IOException {
        Programs.assumeInstalled("mvn");
        String coordinates = "<groupId>$1</groupId><artifactId>$2</artifactId><version>$3</version>";
        String pom = "<project><modelVersion>4.0.0</modelVersion>\nexample:example:1\n<dependencies><dependency>\n"
                + String.join("\n</dependency><dependency>\n", artifacts) + "\n</dependency></dependencies></project>";
        Files.writeString(dir.resolve("pom.xml"), pom.replaceAll("(.+):(.+):(.+)", coordinates));
        Programs.run(new ProcessBuilder(
                        "mvn",
                        "-B",
                        "-q",
                        "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:copy-dependencies",
                        "-DexcludeTransitive=" + !isTransitive)
                .directory(dir.toFile()));
        List<Path> jars = new ArrayList<>(Programs.classPath());
        jars.removeIf(jar -> jar.endsWith("kv.jar")); // Its manifest would bring back the libraries of the build.
        for (Path chosen : Programs.filesIn(dir.resolve("target/dependency"))) {
            jars.removeIf(jar -> artifactOf(jar).equals(artifactOf(chosen)));
            jars.add(0, chosen);
        }
        return jars;
    }

    private static String artifactOf(Path jar) {
        return jar.getFileName().toString().replaceFirst("-\\d.*", "");
    }

    private String run(List<Path> classPath, String... options) throws IOException {
        ClusterFolder.create(
                dir,
                ClusterFolder.Choices.of(Protocol.PBFT).withLimits(Patience.limits()),
                List.of(Ports.address()),
                1,
                Versions.newest(0));
        List<String> all = new ArrayList<>(List.of("-XX:TieredStopAtLevel=1"));
        all.addAll(List.of(options));
        String jars = classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        return Programs.run(Programs.java(jars, LibraryVersionsTest.class.getName(), all, dir.toString()));
    }
}
