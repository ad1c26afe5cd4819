package dev.quorate.core.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The same events must lead to the same effects, at every replica and in every replay. This holds for the protocols' packages, and for
 * every method of the core that they call, directly or not, such as those that judge a new configuration.
 */
@ArchTag("lint")
@AnalyzeClasses(packages = "dev.quorate", importOptions = ImportOption.DoNotIncludeTests.class)
class DeterminismTest {
    private static final String CORE = "dev.quorate.core";

    private static final Pattern CLOCK_OR_RANDOMNESS = anyOf(
            "java.lang.System.(currentTimeMillis|nanoTime|identityHashCode)",
            "java.time.(Clock.*|.*[.]now)",
            "java.lang.Math.random",
            "java.util.(Random.*|random[.].*|SplittableRandom.*|UUID.randomUUID|Timer[.].*)",
            "java.security.SecureRandom.*");

    private static final Pattern THREADS = anyOf("java.lang.Thread.*", "java.util.concurrent.*");

    /** A protocol tells its observers by effects. The driver logs them, at a bounded rate. */
    private static final Pattern INPUT_OR_OUTPUT =
            anyOf("java.(net|nio.channels|nio.file).*", "java.io.File.*", "org.slf4j.*");

    /** Their order differs from run to run. Use a {@code TreeMap}, or a {@code LinkedHashMap} for the order of insertion. */
    private static final Pattern UNORDERED = anyOf(
            "java.util.(|Identity|Weak)Hash(Map|Set).*",
            "java.util.(Set|Map).(of|ofEntries|copyOf)",
            "java.util.stream.Collectors.(to(|Unmodifiable)(Set|Map)|groupingBy|partitioningBy)",
            ".*[.]parallel(Stream)?");

    private static final Map<String, String> HARMLESS = Map.ofEntries(
            Map.entry("Address -> InetAddress", "it parses a literal, and asks no name server"),
            Map.entry("Administrators -> HashSet", "it only looks for duplicates"),
            Map.entry("MemberRules -> HashSet", "the same"),
            Map.entry("UsigConfig -> HashSet", "the same"),
            Map.entry("ClientKeys -> HashMap", "it only looks keys up"),
            Map.entry("SignatureChecker -> HashMap", "the same"),
            Map.entry("ClusterConfigYaml -> Set", "the same, for the names of fields"),
            Map.entry("SharedSignature -> Map", "it fills an EnumMap"),
            Map.entry("Limits -> Map", "the same"),
            Map.entry("ClientKeys -> ConcurrentHashMap", "a cache that the validating threads share"),
            Map.entry("SignatureChecker -> AtomicReferenceArray", "the same"),
            Map.entry("SignatureChecker -> LongAdder", "a metric"),
            Map.entry("SharedSignature -> ThreadLocal", "a cache for each of those threads"),
            Map.entry("KeyChange -> AtomicInteger", "a local counter"),
            Map.entry("Library -> Logger", "it warns once of an untested library"),
            Map.entry("Library -> ConcurrentHashMap", "the same"),
            Map.entry("Library -> LoggerFactory", "the same"));

    @ArchTest
    static void protocolsUseNoClockRandomnessThreadsFilesOrHashOrder(JavaClasses all) {
        Set<JavaCodeUnit> executed =
                withCallees(codeIn(all, "message", "quorum", "wire", "smr..", "pbft", "minbft", "client.."));
        assertThat(uses(executed, CLOCK_OR_RANDOMNESS, THREADS, INPUT_OR_OUTPUT, UNORDERED))
                .isEqualTo(new TreeSet<>(HARMLESS.keySet()));
    }

    /** The simulator runs them on virtual time, in one thread. */
    @ArchTest
    static void driversGetTimeRandomnessAndThreadsFromTheirHost(JavaClasses all) {
        Pattern ownThreads = anyOf("java.lang.Thread[.].*", "java.util.concurrent.Executors?[.].*");
        assertThat(uses(codeIn(all, "driver.."), CLOCK_OR_RANDOMNESS, ownThreads))
                .isEmpty();
    }

    private static Set<JavaCodeUnit> codeIn(JavaClasses all, String... packages) {
        return all
                .that(resideInAnyPackage(
                        Stream.of(packages).map(name -> CORE + "." + name).toArray(String[]::new)))
                .stream()
                .flatMap(type -> type.getCodeUnits().stream())
                .collect(Collectors.toSet());
    }

    private static Set<JavaCodeUnit> withCallees(Set<JavaCodeUnit> callers) {
        Set<JavaCodeUnit> reached = new HashSet<>(callers);
        Deque<JavaCodeUnit> open = new ArrayDeque<>(callers);
        while (!open.isEmpty()) {
            calls(open.remove())
                    .flatMap(call -> call.getTarget().resolveMember().stream())
                    .filter(callee -> isHandwrittenCore(callee.getOwner()))
                    .<JavaCodeUnit>flatMap(callee ->
                            Stream.concat(Stream.of(callee), callee.getOwner().getStaticInitializer().stream()))
                    .filter(reached::add)
                    .forEach(open::add);
        }
        return reached;
    }

    private static boolean isHandwrittenCore(JavaClass type) {
        return type.getName().startsWith(CORE) && !type.getName().startsWith(CORE + ".wire.proto");
    }

    /** Names each class of this code, with the class of which it calls a matching method. */
    private static Set<String> uses(Set<JavaCodeUnit> code, Pattern... methods) {
        return code.stream()
                .flatMap(DeterminismTest::calls)
                .filter(call -> Stream.of(methods)
                        .anyMatch(its -> its.matcher(call.getTargetOwner().getName() + "." + call.getName())
                                .matches()))
                .map(call -> call.getOriginOwner().getSimpleName() + " -> "
                        + call.getTargetOwner().getSimpleName())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static Stream<JavaCodeUnitAccess<?>> calls(JavaCodeUnit code) {
        return Stream.concat(code.getCallsFromSelf().stream(), code.getCodeUnitReferencesFromSelf().stream());
    }

    private static Pattern anyOf(String... methods) {
        return Pattern.compile(String.join("|", methods));
    }
}
