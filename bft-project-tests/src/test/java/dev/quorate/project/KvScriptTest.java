package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The {@code kv} script builds only some modules, without the profile {@code tests}. On a fresh machine, Maven finds no others. */
final class KvScriptTest {
    @Test
    void theModulesThatItBuildsNeedNoOthers() throws IOException {
        String script = Files.readString(Sources.ROOT.resolve("bft-sample-kv/kv"));
        List<String> built = Sources.groups("([^,]+)", String.join("", Sources.groups("modules\\+?=(\\S+)", script)));

        assertThat(built).contains("bft-core", "bft-sample-kv");
        for (String module : built) {
            String pom = Files.readString(Sources.ROOT.resolve(module).resolve("pom.xml"))
                    .replaceAll("(?s)<id>tests</id>.*?</profile>", "");
            assertThat(Sources.groups("<dependency>\\s*<groupId>dev.quorate</groupId>\\s*<artifactId>(.*?)<", pom))
                    .as("what %s needs outside its profile \"tests\"", module)
                    .isSubsetOf(built);
        }
    }
}
