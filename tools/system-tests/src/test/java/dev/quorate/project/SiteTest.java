package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Programs;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Renders the manual with {@code .ci/site}. */
class SiteTest {
    private static final String INTERNAL_LINK = "<\\w+[^<>]*\\s(?:href|src)=\"(?!\\w+:)([^\"]*)\"";

    @TempDir
    private Path dir;

    @Test
    @Tag("long")
    void theSiteHasEveryPageAndStableTypeAndNoBrokenLink() throws Exception {
        List.of("mdbook", "python3", "git", "mvn").forEach(Programs::assumeInstalled);
        copyProject();

        Programs.run(new ProcessBuilder(dir.resolve(".ci/site").toString()));

        Path site = dir.resolve("target/manual");
        for (Path page : Pages.all()) {
            String name = Sources.ROOT.relativize(page).toString();
            assertThat(site.resolve(name.replace(".md", ".html"))).exists();
        }
        String stable = Sources.read(Path.of("src/test/resources/api/stable.txt"));
        List<Path> javadoc = Programs.filesIn(site.resolve("api"));
        assertThat(Set.copyOf(Sources.groups("(?m)^([a-z.]+[A-Z]\\w*):", stable)))
                .isNotEmpty()
                .allMatch(type -> javadoc.stream().anyMatch(page -> page.endsWith(type.replace('.', '/') + ".html")));
        assertThat(site).isDirectoryContaining("glob:**/searchindex*.js");
        assertThat(brokenLinks(site)).isEmpty();
    }

    @Test
    void aMissingFileOrAnchorIsABrokenLink() throws IOException {
        Files.writeString(dir.resolve("a.html"), "<a id=\"x\" href=\"a.html#x\"><a href=\"#y\"><img src=\"b.svg\">");

        assertThat(brokenLinks(dir)).containsExactly("a.html: #y", "a.html: b.svg");
    }

    /** The script compiles, which must not disturb the build that runs this test. */
    private void copyProject() throws Exception {
        String files = Programs.run(
                new ProcessBuilder("git", "ls-files", "-co", "--exclude-standard").directory(Sources.ROOT.toFile()));
        for (String file : files.lines().toList()) {
            if (Files.isRegularFile(Sources.ROOT.resolve(file))) {
                Files.createDirectories(dir.resolve(file).getParent());
                Files.copy(Sources.ROOT.resolve(file), dir.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        Programs.run(new ProcessBuilder("git", "init", dir.toString()));
    }

    private static List<String> brokenLinks(Path site) {
        Map<Path, Set<String>> anchors = new HashMap<>();
        List<String> broken = new ArrayList<>();
        for (Path page : Sources.files(site, ".html")) {
            for (String link : Sources.groups(INTERNAL_LINK, Sources.read(page))) {
                String[] parts = URLDecoder.decode(link, StandardCharsets.UTF_8).split("#", 2);
                Path target = parts[0].isEmpty()
                        ? page
                        : page.resolveSibling(parts[0]).normalize();
                boolean hasAnchor = parts.length == 2 && !parts[1].isEmpty();
                if (!target.startsWith(site)
                        || !Files.isRegularFile(target)
                        || (hasAnchor
                                && !anchors.computeIfAbsent(target, SiteTest::anchorsIn)
                                        .contains(parts[1]))) {
                    broken.add(site.relativize(page) + ": " + link);
                }
            }
        }
        return broken;
    }

    private static Set<String> anchorsIn(Path page) {
        String text = Sources.read(page).replace("&lt;", "<").replace("&gt;", ">");
        return Set.copyOf(Sources.groups("\\sid=\"([^\"]*)\"", text));
    }
}
