package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Programs;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Makes a release of a copy as docs/internals/releasing.md says, and compares the folder with what Maven Central demands. */
class ReleaseTest {
    private static final String VERSION = "9.9.9";
    private static final String HOME = "https://example.org/quorate";
    private static final String PASSPHRASE = "of the release test";
    private static final String COMMAND = "mvn -Prelease -Dmaven.test.skip deploy";
    private static final Set<String> WITHOUT_JARS = Set.of("quorate", "bft-bom", "bft-parent");

    @TempDir
    private Path dir;

    @Test
    void theBomListsEveryPublishedJar() {
        assertThat(Sources.groups(
                        "<artifactId>(bft-[a-z-]+)<",
                        Sources.read(Sources.modules().get("bft-bom").resolve("pom.xml"))))
                .containsExactlyInAnyOrderElementsOf(publishedModules().stream()
                        .filter(name -> !name.equals("bft-parent"))
                        .toList());
    }

    /** Otherwise a release would publish it. */
    @Test
    void theStarterKnowsThatItIsInsideTheRepository() {
        Path starter = Sources.modules().get("starter");

        assertThat(Sources.groups("<exists>\\$\\{basedir}/(.+)</exists>", Sources.read(starter.resolve("pom.xml"))))
                .singleElement()
                .satisfies(file -> assertThat(starter.resolve(file)).exists());
    }

    @Test
    @Tag("long")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void theReleaseFolderHasAllThatIsPublishedAndNothingElse() throws Exception {
        List.of("mvn", "gpg", "gpgconf").forEach(Programs::assumeInstalled);
        assertThat(Sources.read(Sources.ROOT.resolve("docs/internals/releasing.md")))
                .contains(COMMAND, "MAVEN_GPG_PASSPHRASE");
        copyAsRelease();
        Files.createDirectory(dir.resolve("gpg"));
        try {
            run(
                    "gpg",
                    "--batch",
                    "--passphrase",
                    PASSPHRASE,
                    "--quick-generate-key",
                    "Release test",
                    "ed25519",
                    "sign",
                    "1d");
            run("gpgconf", "--kill", "gpg-agent"); // So that it remembers no passphrase.
            run(COMMAND.split(" "));

            Path folder = dir.resolve("project/target/release");
            Map<String, List<Path>> artifacts = Programs.filesIn(folder).stream()
                    .filter(file -> !file.getFileName().toString().startsWith("maven-metadata.xml"))
                    .collect(Collectors.groupingBy(
                            file -> folder.relativize(file.getParent()).toString()));
            List<String> names = new ArrayList<>(publishedModules());
            names.add("quorate");
            assertThat(artifacts.keySet())
                    .containsExactlyInAnyOrderElementsOf(
                            names.stream().map(ReleaseTest::place).toList());
            for (String name : names) {
                checkArtifact(name, artifacts.get(place(name)), names);
            }
            buildTheStarterElsewhere(folder);
        } finally {
            run("gpgconf", "--kill", "gpg-agent");
        }
    }

    /** As its README says, and with no other source of Quorate. */
    private void buildTheStarterElsewhere(Path release) throws IOException {
        Path starter = Files.move(dir.resolve("project/starter"), dir.resolve("starter"));
        String repositories = Sources.groups("(<repositories>.*)", Sources.read(starter.resolve("README.md")))
                .getFirst()
                .replace("file:///path/to/release", release.toUri().toString());
        Path pom = starter.resolve("pom.xml");
        Files.writeString(pom, Sources.read(pom).replace("</project>", repositories + "</project>"));
        String local = "-Dmaven.repo.local=" + MavenRepository.withoutQuorate(dir.resolve("repository"));

        assertThat(Programs.run(new ProcessBuilder("mvn", "package", local).directory(starter.toFile())))
                .contains("Tests run: 5,");
        assertThat(Programs.run(new ProcessBuilder(Programs.JAVA, "-jar", "target/seats.jar", "--version")
                        .directory(starter.toFile())))
                .endsWith("quorate " + VERSION);
    }

    private static String place(String artifact) {
        return "dev/quorate/" + artifact + "/" + VERSION;
    }

    private void checkArtifact(String name, List<Path> files, List<String> published) throws Exception {
        String base = files.get(0).resolveSibling(name + "-" + VERSION).toString();
        List<String> endings =
                WITHOUT_JARS.contains(name) ? List.of(".pom") : List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar");
        assertThat(files.stream().map(Path::toString).filter(file -> file.matches(".*\\.(pom|jar)")))
                .containsExactlyInAnyOrderElementsOf(
                        endings.stream().map(ending -> base + ending).toList());
        for (String ending : endings) {
            assertThat(files).contains(Path.of(base + ending + ".md5"), Path.of(base + ending + ".sha1"));
            run("gpg", "--verify", base + ending + ".asc", base + ending);
        }
        String pom = Sources.read(Path.of(base + ".pom"));
        assertThat(pom).contains("<name>", "<description>").doesNotContain("SNAPSHOT");
        if (WITHOUT_JARS.contains(name)) {
            assertThat(pom).contains("<url>", "<licenses>", "<developers>", "</scm>");
            return;
        }
        assertThat(pom).contains("<parent>");
        String sbom = base + "-cyclonedx.json";
        run("gpg", "--verify", sbom + ".asc", sbom);
        assertThat(Path.of(sbom))
                .content()
                .contains("pkg:maven/org.bouncycastle/bcprov-jdk18on@", HOME)
                .doesNotContain(HOME + "/");
        assertThat(published)
                .as("what %s needs", name)
                .containsAll(Sources.groups("<artifactId>(bft-[a-z-]+)</artifactId>(?!\\s*<scope>test)", pom));
        assertThat(entries(base + ".jar")).anyMatch(entry -> entry.matches("dev/quorate/.*\\.class"));
        assertThat(entries(base + ".jar")).contains("META-INF/LICENSE");
        try (JarFile jar = new JarFile(base + ".jar")) {
            assertThat(jar.getManifest().getMainAttributes().getValue("Implementation-Version"))
                    .isEqualTo(VERSION);
        }
        assertThat(entries(base + "-sources.jar")).anyMatch(entry -> entry.matches("dev/quorate/.*\\.java"));
        assertThat(entries(base + "-javadoc.jar"))
                .anyMatch(entry -> entry.matches("dev\\.quorate.*/module-summary.html"));
    }

    private static List<String> publishedModules() {
        return Sources.modules().keySet().stream()
                .filter(module -> module.startsWith("bft-"))
                .toList();
    }

    /** Copies the sources, and does what is left to the owner: a version, and the address of the repository. */
    private void copyAsRelease() throws IOException {
        Files.walkFileTree(Sources.ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) throws IOException {
                if (folder.endsWith("target") || folder.endsWith(".git") || folder.endsWith("starter/data")) {
                    return FileVisitResult.SKIP_SUBTREE;
                }
                Files.createDirectories(copyOf(folder));
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                if (file.endsWith("pom.xml")) {
                    Files.writeString(copyOf(file), released(Sources.read(file)));
                } else if (attributes.isRegularFile()) {
                    Files.copy(file, copyOf(file));
                }
                return FileVisitResult.CONTINUE;
            }
        });
    }

    private Path copyOf(Path original) {
        return dir.resolve("project").resolve(Sources.ROOT.relativize(original));
    }

    private static String released(String pom) {
        String version = Sources.groups("<version>(.+)</version>", Sources.read(Sources.ROOT.resolve("pom.xml")))
                .get(0);
        String url = "<url>" + HOME + "</url>";
        return pom.replace(">" + version + "<", ">" + VERSION + "<")
                .replaceFirst("(<scm[^>]*>)\\s*</scm>", url + "$1" + url + "</scm>");
    }

    private void run(String... command) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(dir.resolve("project").toFile());
        builder.environment().put("GNUPGHOME", dir.resolve("gpg").toString());
        builder.environment().put("MAVEN_GPG_PASSPHRASE", PASSPHRASE);
        Programs.run(builder);
    }

    private static List<String> entries(String jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar)) {
            return zip.stream().map(ZipEntry::getName).toList();
        }
    }
}
