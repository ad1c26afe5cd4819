package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.project.Sources.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * The promise of docs/reference/api.md holds. This compares signatures, not behaviour. A new component of a record counts as a
 * change, because it breaks record patterns.
 *
 * <p>Remove a line from {@code stable.txt} only together with its upgrade step, or if the manual never showed the member. To add
 * signatures, run this test and copy them from {@code target/stable.txt}.
 */
class StableApiTest {
    private static final Pattern TYPE = Pattern.compile("dev\\.quorate\\.[\\w.]+");
    private static final Path LISTS = Path.of("src/test/resources/api");
    private static final String CORE = "dev.quorate.core";
    private static final int CORE_TYPES = 68;

    /** The packages and types in the table of stable ones. */
    private static final Set<String> STABLE = Sources.read(Sources.ROOT.resolve("docs/reference/api.md"))
            .lines()
            .filter(line -> line.startsWith("| `bft-"))
            .flatMap(line -> TYPE.matcher(line).results().map(MatchResult::group))
            .collect(Collectors.toSet());

    /** Without the internal types of stable packages, which their javadoc hides. */
    private static final List<Source> SOURCES = Sources.in("src/main/java").stream()
            .filter(source -> !source.text().contains("\n * @hidden\n"))
            .toList();

    private static final SortedSet<String> CURRENT = new TreeSet<>();

    /** Also writes both lists as they are now to {@code target}, from where a new signature can be copied. */
    @BeforeAll
    static void readSignatures() throws ClassNotFoundException, IOException {
        for (Source source : SOURCES) {
            if (!source.isPackageInfo() && isStable(source.name())) {
                CURRENT.addAll(
                        Signatures.of(Class.forName(source.name(), false, StableApiTest.class.getClassLoader())));
            }
        }
        Files.write(Path.of("target/stable.txt"), current(false));
        Files.write(Path.of("target/hooks.txt"), current(true));
    }

    @Test
    void noStableSignatureDisappears() {
        assertNone(
                Signatures.lost(listed("stable.txt"), CURRENT),
                "Programs may use these signatures, which are gone or have changed. If users gain by that, put the"
                        + " upgrade step into CHANGELOG.md, and remove these lines from stable.txt");
    }

    @Test
    void noImplementationOfAStableTypeLacksAMethod() {
        List<String> promised = new ArrayList<>(listed("stable.txt"));
        promised.addAll(listed("hooks.txt"));
        assertNone(
                Signatures.newlyAbstract(promised, CURRENT),
                "Programs that implement these types would no longer compile. Give these methods a default body, or"
                        + " put the upgrade step into CHANGELOG.md and add them to stable.txt");
    }

    @Test
    void onlyHooksNameInternalTypes() {
        List<String> unlisted = new ArrayList<>(current(true));
        unlisted.removeAll(listed("hooks.txt"));
        assertNone(
                unlisted,
                "These signatures of stable types name an internal type. Use a stable type or hide the member. If it is"
                        + " meant as a hook, add it to " + LISTS.resolve("hooks.txt"));
    }

    @Test
    void noHookChangesUnnoticed() {
        assertNone(
                Signatures.lost(listed("hooks.txt"), CURRENT),
                "These hooks are gone or have changed. If that is intended, say so in CHANGELOG.md and copy"
                        + " target/hooks.txt to " + LISTS);
    }

    @Test
    void everyPackageStatesItsLevel() {
        SortedSet<String> missing = new TreeSet<>();
        SOURCES.forEach(source -> missing.add(source.packageName() + ": " + level(source)));
        SOURCES.stream()
                .filter(source -> source.isPackageInfo() && source.text().contains(level(source)))
                .forEach(source -> missing.remove(source.packageName() + ": " + level(source)));
        assertNone(List.copyOf(missing), "Add these sentences to the package-info.java of these packages");
    }

    @Test
    void theCorePackageIntroducesItsTypesAndGetsNoMore() {
        List<String> types = SOURCES.stream()
                .filter(source ->
                        source.packageName().equals(CORE) && source.text().contains("\npublic "))
                .map(source -> source.name().substring(CORE.length() + 1))
                .toList();
        assertThat(types)
                .as("Give a new feature a package of its own, instead of a public type in " + CORE)
                .hasSize(CORE_TYPES);

        Path introduction = Sources.ROOT.resolve("bft-core/src/main/java/dev/quorate/core/package-info.java");
        assertThat(Sources.groups("\\{@link (\\w+)}", Sources.read(introduction)))
                .hasSameElementsAs(types);
    }

    @Test
    void theJavadocShowsWhatThePageNames() {
        List<String> named =
                Sources.groups("(" + TYPE + ")", Sources.read(Sources.ROOT.resolve("docs/reference/api.md")));
        String includes = Sources.groups(
                        "(?s)<sourceFileIncludes>(.*?)</sourceFileIncludes>",
                        Sources.read(Sources.ROOT.resolve("pom.xml")))
                .get(0);
        List<Source> shown = SOURCES.stream()
                .filter(source -> named.contains(source.name()) || named.contains(source.packageName()))
                .toList();

        assertThat(shown.stream().flatMap(source -> Stream.of(source.name(), source.packageName())))
                .as("the packages and types of docs/reference/api.md exist")
                .containsAll(named);
        assertThat(Sources.groups("<include>(.*)</include>", includes))
                .as("sourceFileIncludes in pom.xml")
                .hasSameElementsAs(shown.stream()
                        .map(source -> named.contains(source.name()) ? source.name() : source.packageName() + ".*")
                        .map(name -> name.replace('.', '/') + ".java")
                        .toList());
        Sources.modules().forEach((name, folder) -> {
            if (Files.isDirectory(folder.resolve("src/main/java/dev"))
                    && !Sources.read(folder.resolve("pom.xml")).contains("<maven.javadoc.skip>true")) {
                assertThat(shown)
                        .withFailMessage(
                                "%s would get no javadoc jar. Name one of its types in docs/reference/api.md", name)
                        .anyMatch(source -> source.file().startsWith(folder));
            }
        });
    }

    private static String level(Source source) {
        return "API level: " + (STABLE.contains(source.packageName()) ? "stable" : "internal");
    }

    private static List<String> current(boolean hooks) {
        return CURRENT.stream().filter(line -> namesInternalType(line) == hooks).toList();
    }

    private static boolean namesInternalType(String line) {
        return TYPE.matcher(line.replace("...", "")).results().anyMatch(type -> !isStable(type.group()));
    }

    private static boolean isStable(String type) {
        return STABLE.contains(type) || STABLE.contains(type.substring(0, type.lastIndexOf('.')));
    }

    private static List<String> listed(String file) {
        return Sources.read(LISTS.resolve(file)).lines().toList();
    }

    private static void assertNone(List<String> lines, String advice) {
        assertThat(lines)
                .withFailMessage("%s (see docs/reference/api.md):%n  %s", advice, String.join("\n  ", lines))
                .isEmpty();
    }
}
