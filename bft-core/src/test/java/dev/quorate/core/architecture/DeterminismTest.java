package dev.quorate.core.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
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

    private static final Pattern HASH_TABLES = anyOf(UNORDERED.pattern(), "java.util.concurrent.ConcurrentHashMap.*");

    /** The methods of a hash table that do not show its order. */
    private static final Pattern LOOKUPS = anyOf(
            "<init>",
            "get",
            "getOrDefault",
            "contains",
            "containsKey",
            "add",
            "put",
            "putIfAbsent",
            "computeIfAbsent",
            "remove",
            "size",
            "isEmpty");

    /** Each entry excuses the calls from one method to one other. */
    private static final Map<String, String> HARMLESS = Map.ofEntries(
            Map.entry(
                    "Address.canonicalHost -> InetAddress.getByName(String)",
                    "it parses a literal, and asks no name server"),
            Map.entry("Address.canonicalHost -> InetAddress.getHostAddress()", "it prints that literal"),
            Map.entry("ClientKeys.<init> -> ConcurrentHashMap.<init>()", "a cache that the validating threads share"),
            Map.entry("SignatureChecker.<init> -> AtomicReferenceArray.<init>(int)", "the same"),
            Map.entry("SignatureChecker.requireUi -> AtomicReferenceArray.length()", "the same"),
            Map.entry("SignatureChecker.requireUi -> AtomicReferenceArray.get(int)", "the same"),
            Map.entry("SignatureChecker.requireUi -> AtomicReferenceArray.set(int, Object)", "the same"),
            Map.entry("SignatureChecker.requireSignature -> AtomicReferenceArray.length()", "the same"),
            Map.entry("SignatureChecker.requireSignature -> AtomicReferenceArray.get(int)", "the same"),
            Map.entry("SignatureChecker.requireSignature -> AtomicReferenceArray.set(int, Object)", "the same"),
            Map.entry("SignatureChecker.<init> -> LongAdder.<init>()", "a metric"),
            Map.entry("SignatureChecker.requireUi -> LongAdder.increment()", "the same"),
            Map.entry("SignatureChecker.requireSignature -> LongAdder.increment()", "the same"),
            Map.entry("SignatureChecker.count -> LongAdder.sum()", "the same"),
            Map.entry(
                    "SharedSignature.<clinit> -> ThreadLocal.withInitial(Supplier)",
                    "a cache for each validating thread"),
            Map.entry("SharedSignature.signedWith -> ThreadLocal.get()", "the same"),
            Map.entry("KeyChange.read -> AtomicInteger.<init>(int)", "a local counter"),
            Map.entry("KeyChange.read -> AtomicInteger.addAndGet(int)", "the same"),
            Map.entry("KeyChange.read -> AtomicInteger.get()", "the same"),
            Map.entry(
                    "Library.require -> LoggerFactory.getLogger(Class)",
                    "it warns once of mixed versions of a library"),
            Map.entry("Library.require -> Logger.warn(String)", "the same"));

    @ArchTest
    static void protocolsUseNoClockRandomnessThreadsFilesOrHashOrder(JavaClasses all) {
        assertThat(uses(protocolCode(all), CLOCK_OR_RANDOMNESS, THREADS, INPUT_OR_OUTPUT, UNORDERED))
                .containsExactlyInAnyOrderElementsOf(HARMLESS.keySet());
    }

    /**
     * ArchUnit does not see the receiver or the arguments of a call. So a method that may hold an excused table must not iterate over,
     * print, pass on or return any collection. It may hold one if it creates it, or uses a map or set in a field of that class.
     */
    @ArchTest
    static void excusedHashTablesAreOnlyLookedUp(JavaClasses all) {
        Set<JavaCodeUnit> holders = protocolCode(all).stream()
                .filter(code -> calls(code).anyMatch(call -> matches(call, HASH_TABLES)))
                .flatMap(creator -> Stream.concat(Stream.of(creator), usersOfTablesIn(creator.getOwner())))
                .collect(Collectors.toSet());
        assertThat(holders.stream()
                        .flatMap(DeterminismTest::calls)
                        .filter(DeterminismTest::mayShowOrder)
                        .map(DeterminismTest::describe))
                .isEmpty();
        assertThat(holders).noneMatch(holder -> isCollection(holder.getRawReturnType()));
    }

    private static Stream<JavaCodeUnit> usersOfTablesIn(JavaClass type) {
        return type.getFields().stream()
                .filter(field ->
                        isCollection(field.getRawType()) && !field.getRawType().isAssignableTo(List.class))
                .flatMap(field -> field.getAccessesToSelf().stream())
                .map(JavaFieldAccess::getOrigin);
    }

    private static boolean mayShowOrder(JavaCodeUnitAccess<?> call) {
        List<JavaClass> parameters = call.getTarget().getRawParameterTypes();
        if (parameters.stream().anyMatch(DeterminismTest::isCollection)) {
            return true;
        } else if (isCollection(call.getTargetOwner())) {
            return !LOOKUPS.matcher(call.getName()).matches();
        }
        // The compiler turns the concatenation of an object into String.valueOf.
        return call.getName().matches("toString|valueOf|append|format|formatted")
                && (call.getTargetOwner().isEquivalentTo(Object.class)
                        || parameters.stream()
                                .anyMatch(type -> type.getBaseComponentType().isEquivalentTo(Object.class)));
    }

    private static boolean isCollection(JavaClass type) {
        return type.isAssignableTo(Iterable.class) || type.isAssignableTo(Map.class);
    }

    /** The simulator runs them on virtual time, in one thread. */
    @ArchTest
    static void driversGetTimeRandomnessAndThreadsFromTheirHost(JavaClasses all) {
        Pattern ownThreads = anyOf("java.lang.Thread[.].*", "java.util.concurrent.Executors?[.].*");
        assertThat(uses(codeIn(all, "driver.."), CLOCK_OR_RANDOMNESS, ownThreads))
                .isEmpty();
    }

    private static Set<JavaCodeUnit> protocolCode(JavaClasses all) {
        return withCallees(codeIn(all, "message", "quorum", "wire", "smr..", "pbft", "minbft", "client.."));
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

    /** Describes each call of this code to a matching method. */
    private static Set<String> uses(Set<JavaCodeUnit> code, Pattern... methods) {
        return code.stream()
                .flatMap(DeterminismTest::calls)
                .filter(call -> matches(call, methods))
                .map(DeterminismTest::describe)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean matches(JavaCodeUnitAccess<?> call, Pattern... methods) {
        String target = call.getTargetOwner().getName() + "." + call.getName();
        return Stream.of(methods).anyMatch(method -> method.matcher(target).matches());
    }

    private static String describe(JavaCodeUnitAccess<?> call) {
        String parameters = call.getTarget().getRawParameterTypes().stream()
                .map(JavaClass::getSimpleName)
                .collect(Collectors.joining(", ", "(", ")"));
        return call.getOriginOwner().getSimpleName() + "." + call.getOrigin().getName() + " -> "
                + call.getTargetOwner().getSimpleName() + "." + call.getName() + parameters;
    }

    static Stream<JavaCodeUnitAccess<?>> calls(JavaCodeUnit code) {
        return Stream.concat(code.getCallsFromSelf().stream(), code.getCodeUnitReferencesFromSelf().stream());
    }

    private static Pattern anyOf(String... methods) {
        return Pattern.compile(String.join("|", methods));
    }
}
