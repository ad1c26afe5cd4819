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
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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

    private static final Set<String> STABLE = Sources.stablePackages();

    private static final List<Source> SOURCES = Sources.in("src/main/java");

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

    private static List<String> current(boolean hooks) {
        return CURRENT.stream().filter(line -> namesInternalType(line) == hooks).toList();
    }

    private static boolean namesInternalType(String line) {
        return TYPE.matcher(line.replace("...", "")).results().anyMatch(type -> !isStable(type.group()));
    }

    private static boolean isStable(String type) {
        return STABLE.contains(type.substring(0, type.lastIndexOf('.')));
    }

    private static List<String> listed(String file) {
        return Sources.read(LISTS.resolve(file)).lines().toList();
    }

    private static void assertNone(List<String> lines, String advice) {
        assertThat(lines)
                .withFailMessage("%s (see docs/reference/api.md):%n  %s", advice, String.join("\n  ", lines))
                .isEmpty();
    }

    /** Otherwise the module path would leave a plug-in out, and a replica would fall back from RocksDB to the heap. */
    @Test
    void theDescriptorsDeclareEveryPlugIn() {
        List<String> used = new ArrayList<>();
        Sources.modules().forEach((name, module) -> {
            Path descriptor = module.resolve("src/main/java/module-info.java");
            Path services = module.resolve("src/main/resources/META-INF/services");
            if (Files.exists(descriptor)) {
                String text = Sources.read(descriptor).replaceAll("\\s+", " ");
                used.addAll(Sources.groups(" uses [a-z.]+(\\w+);", text));
                for (Path file : Files.exists(services) ? Sources.files(services, "") : List.<Path>of()) {
                    if (Files.isRegularFile(file)) {
                        String providers =
                                Sources.read(file).replace('$', '.').lines().collect(Collectors.joining(", "));
                        assertThat(text).contains("provides " + file.getFileName() + " with " + providers + ";");
                    }
                }
            }
        });

        assertThat(SOURCES.stream()
                        .flatMap(source -> Sources.groups("Plugins\\.of\\((\\w+)\\.class", source.text()).stream()))
                .hasSameElementsAs(used);
    }
}
