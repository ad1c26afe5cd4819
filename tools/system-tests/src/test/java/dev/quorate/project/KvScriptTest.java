package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripts build only some modules, and only when a source of these has changed. On a fresh machine, Maven finds no others. */
final class KvScriptTest {
    @ParameterizedTest
    @ValueSource(strings = {"bft-sample-kv/kv", "tools/simulate/simulate"})
    void theModulesThatAScriptNamesExistAndNeedNoOthers(String script) {
        String list = Sources.groups("\\nmodules=\\(([^)]+)\\)", Sources.read(Sources.ROOT.resolve(script)))
                .get(0);
        List<Path> folders = Sources.groups("(\\S+)", list).stream()
                .map(Sources.ROOT::resolve)
                .toList();
        List<String> names =
                folders.stream().map(folder -> folder.getFileName().toString()).toList();

        assertThat(folders)
                .contains(Sources.ROOT.resolve(script).getParent())
                .isSubsetOf(Sources.modules().values());
        for (Path folder : folders) {
            String pom = Sources.read(folder.resolve("pom.xml"));
            if (script.endsWith("kv")) {
                pom = pom.replaceAll("(?s)<id>tests</id>.*?</profile>", "");
            } else {
                pom = pom.replaceAll("<artifactId>[^<]+</artifactId>\\s*<scope>test", ""); // Maven's -am finds those.
            }
            assertThat(Sources.groups("<dependency>\\s*<groupId>dev.quorate</groupId>\\s*<artifactId>(.*?)<", pom))
                    .as("what %s needs", folder)
                    .isSubsetOf(names);
        }
    }

    /** The gate builds with Maven first, so the script's own build runs nowhere else. */
    @Test
    @Tag("long")
    void kvBuildsItselfFromItsSources(@TempDir Path copy) throws IOException {
        List.of("mvn", "git").forEach(Programs::assumeInstalled);
        String script = "git ls-files | tar -cf - -T - | tar -xf - -C \"$0\" && \"$0\"/bft-sample-kv/kv replica --help";

        assertThat(Programs.run(
                        new ProcessBuilder("sh", "-c", script, copy.toString()).directory(Sources.ROOT.toFile())))
                .contains("Usage: kv replica");
    }
}
