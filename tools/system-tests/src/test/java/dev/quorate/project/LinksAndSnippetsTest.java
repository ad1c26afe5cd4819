package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.project.Sources.Source;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Links in the documentation lead somewhere, and the code that it shows is compiled and run. */
class LinksAndSnippetsTest {
    private static final Pattern LINK = Pattern.compile("]\\(([^)#\\s]*)#?([^)\\s]*)\\)");
    private static final Pattern DEPENDENCY =
            Pattern.compile("<artifactId>(.*)</artifactId>\\s*<version>(.*)</version>");
    private static final Pattern PAGE = Pattern.compile("docs/[\\w/-]+\\.md");
    /** TutorialTest compiles and runs the code of these pages. */
    private static final List<Path> PROJECTS =
            List.of(Sources.ROOT.resolve("docs/tutorial.md"), Sources.ROOT.resolve("docs/build/first-upgrade.md"));

    static List<Path> pages() {
        return Pages.all();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void linksLeadSomewhere(Path page) {
        for (MatchResult link : LINK.matcher(Sources.read(page)).results().toList()) {
            if (!link.group(1).startsWith("http")) {
                Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                assertThat(target).exists();
                if (!link.group(2).isEmpty()) {
                    assertThat(Pages.anchors(Sources.read(target))).contains(link.group(2));
                }
            }
        }
    }

    @Test
    void pagesThatSourcesNameExist() {
        for (String folder : List.of("src/main/java", "src/test/java")) {
            for (Source source : Sources.withStarterIn(folder)) {
                assertThat(PAGE.matcher(source.text()).results().map(MatchResult::group))
                        .as("pages named in %s", source.file())
                        .allSatisfy(
                                page -> assertThat(Sources.ROOT.resolve(page)).exists());
            }
        }
    }

    /** FirmsGuideTest and SpringBootGuideTest build and run the example projects. */
    @Test
    void everySnippetOfJavaIsCodeOfATest() {
        List<String> sources = Stream.concat(
                        Sources.withStarterIn("src/test/java").stream().map(Source::file),
                        Sources.files(Sources.EXAMPLES, ".java").stream())
                .map(file -> withoutSpace(Sources.read(file)))
                .toList();
        for (Path page :
                pages().stream().filter(each -> !PROJECTS.contains(each)).toList()) {
            for (String snippet : Pages.blocks(Sources.read(page), "java")) {
                assertThat(sources)
                        .as("%s shows code that is in no test: %s", page, snippet)
                        .anyMatch(source -> source.contains(withoutSpace(snippet)));
            }
        }
    }

    private static String withoutSpace(String text) {
        return text.replaceAll("\\s", "");
    }

    @Test
    void everyDependencyIsAModuleInItsVersion() {
        String pom = Sources.read(Sources.ROOT.resolve("pom.xml"));
        int found = 0;
        List<Path> files = new ArrayList<>(pages());
        files.add(Sources.EXAMPLES.resolve("spring-boot/pom.xml"));
        for (Path page : files) {
            for (MatchResult dependency :
                    DEPENDENCY.matcher(Sources.read(page)).results().toList()) {
                if (!List.of("spring-boot-starter-parent", "visits").contains(dependency.group(1))) {
                    assertThat(Sources.modules().values()).anyMatch(module -> module.endsWith(dependency.group(1)));
                    assertThat(pom).contains("<version>" + dependency.group(2) + "</version>");
                }
                found++;
            }
        }
        assertThat(found).isPositive();
    }

    /** It cannot inherit them. */
    @Test
    void theParentOfServicesHasTheVersionsOfTheBuild() {
        String pom = withoutSpace(Sources.read(Sources.ROOT.resolve("pom.xml")));
        String parent =
                withoutSpace(Sources.read(Sources.modules().get("bft-parent").resolve("pom.xml")));

        assertThat(pom)
                .contains(Sources.groups(
                        "(<artifactId>maven-[a-z-]+</artifactId><version>[^<]+<|<junit.version>[^<]+<)", parent));
        assertThat(pom)
                .contains("<version>"
                        + Sources.groups("<quorate.version>([^<]+)<", parent).getFirst() + "<");
    }
}
