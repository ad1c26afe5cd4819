package dev.quorate.usig.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import dev.quorate.crypto.Digest;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** A contract that nothing breaks is worth nothing: for each of its tests there is a USIG that fails it. */
class EveryContractTestCanFailTest {
    private static final String FOUND = "itIsFoundByItsName";

    @AfterEach
    void noDefectIsLeft() {
        BrokenUsigProvider.defect = new Defect();
        BrokenUsig.provider = new BrokenUsigProvider();
        BrokenUsig.settings = Map.of();
        BrokenUsig.maxUisInALoop = Integer.MAX_VALUE;
        BrokenUsig.survivesPowerLoss = true;
    }

    @Test
    void thereIsADefectForEveryTest() {
        Set<String> tests = Stream.of(UsigContract.class.getInterfaces())
                .flatMap(part -> Arrays.stream(part.getDeclaredMethods()))
                .filter(method -> method.isAnnotationPresent(Test.class))
                .map(Method::getName)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> broken = new TreeSet<>(Defects.all().keySet());
        broken.add(FOUND);
        assertThat(broken).isEqualTo(tests);
    }

    @Test
    void withoutADefectNothingFails() {
        assertThat(failures(selectClass(BrokenUsig.class))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, synced", "2, synced", "3, synced", "1, log", "2, volatile"})
    @Tag("long")
    void aLawfulUsigPassesHoweverFewIdentifiersMayBeUnconfirmed(int max, String counter) {
        BrokenUsig.settings = Map.of("counter", counter);
        BrokenUsig.maxUisInALoop = 8;
        BrokenUsigProvider.defect = Defects.frugal(max);

        assertThat(failures(selectClass(BrokenUsig.class))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"aReplicaThatLostItsDiskRejoins", "aReplicaWhoseFilesAreDamagedRejoins"})
    void aSharedSecretAndAnEnrolledKeyNeedNoHook(String test) {
        assertThat(failures(selectMethod(BrokenUsig.class, test))).isEmpty();

        BrokenUsigProvider.defect = new Defect() {
            @Override
            boolean mayFollow(UsigIdentity before, UsigIdentity now) {
                return before.key().equals(now.key());
            }
        };
        assertThat(failures(selectMethod(BrokenUsig.class, test))).isEmpty();
    }

    @Test
    void aProviderThatIsNotRegisteredIsNoticed() {
        BrokenUsig.provider = new BrokenUsigProvider() {};
        assertThat(failures(selectMethod(BrokenUsig.class, FOUND))).containsOnlyKeys(FOUND);
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "volatile"})
    void theHooksSuitEveryDurability(String counter) {
        BrokenUsig.settings = Map.of("counter", counter);
        for (String test : DeviceDefects.all().keySet()) {
            assertThat(failures(selectMethod(BrokenUsig.class, test))).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"aPowerLossAfterAnyStepLeavesNoGap", "aSecondPowerLossDuringRecoveryLeavesNoGap"})
    void onlyADeviceThatSaysSoMayNeedANewEpochAfterAPowerLoss(String test) {
        BrokenUsigProvider.defect = DeviceDefects.needsANewEpochAfterAPowerLoss();
        assertThat(failures(selectMethod(BrokenUsig.class, test))).containsOnlyKeys(test);
        BrokenUsig.survivesPowerLoss = false;
        assertThat(failures(selectMethod(BrokenUsig.class, test))).isEmpty();
        BrokenUsigProvider.defect = Defects.all().get(test);
        assertThat(failures(selectMethod(BrokenUsig.class, test))).containsOnlyKeys(test);
    }

    @Test
    void aUsigThatGoesOnAfterAFailedStepIsNoticed() {
        String test = "aKillAfterAnyStepLeavesNoGap";
        BrokenUsigProvider.defect = DeviceDefects.reconnects();
        assertThat(failures(selectMethod(BrokenUsig.class, test)).get(test)).hasMessageContaining("must issue nothing");
    }

    /** The device of this provider exists only in the tests' JVM. Not a test by itself. */
    static class WithoutHooks extends UsigContract {
        @Override
        protected UsigProvider provider() {
            return new BrokenUsigProvider() {
                @Override
                public String name() {
                    return "simulated";
                }
            };
        }
    }

    @ParameterizedTest
    @CsvSource({
        "aPowerLossAfterACallLosesNothing, synchronous_commit=off",
        "aKillAfterAnyStepLeavesNoGap, Override cutOffAfter",
        "aReplicaThatLostItsDiskRejoins, mayFollow accepts an unknown key",
        "anotherProcessIsRefusedWhileItIsOpen, hold across processes"
    })
    void whatCannotBeCheckedIsPrinted(String test, String expected) {
        BrokenUsigProvider.device = new Device();
        PrintStream before = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, UTF_8));
        try {
            assertThat(failures(selectMethod(WithoutHooks.class, test))).isEmpty();
        } finally {
            System.setOut(before);
        }
        assertThat(printed.toString(UTF_8)).contains("NOT CHECKED", expected);
    }

    /** The guide promises this figure to authors whose devices are slow or wear out. */
    @Test
    void withShortLoopsTheContractMakesAtMost250Identifiers() {
        AtomicInteger made = new AtomicInteger();
        BrokenUsig.maxUisInALoop = 8;
        BrokenUsigProvider.defect = new Defect() {
            @Override
            UniqueIdentifier createUi(Usig sound, Digest message) throws IOException {
                UniqueIdentifier ui = sound.createUi(message);
                made.incrementAndGet();
                return ui;
            }
        };
        assertThat(failures(selectClass(BrokenUsig.class))).isEmpty();
        assertThat(made.get()).isBetween(100, 250);
    }

    @ParameterizedTest
    @MethodSource("defects")
    void aDefectIsNoticed(String test) {
        BrokenUsigProvider.defect = Defects.all().get(test);
        Map<String, Throwable> failures = failures(selectMethod(BrokenUsig.class, test));
        assertThat(failures).containsKey(test);
        assertThat(failures.get(test)).as("noticed, not stumbled over").isInstanceOf(AssertionError.class);
    }

    static Set<String> defects() {
        return Defects.all().keySet();
    }

    /** What failed, by the names of the tests. */
    private static Map<String, Throwable> failures(DiscoverySelector what) {
        Map<String, Throwable> failed = new TreeMap<>();
        TestExecutionListener listener = new TestExecutionListener() {
            @Override
            public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                result.getThrowable()
                        .filter(e -> result.getStatus() == TestExecutionResult.Status.FAILED)
                        .ifPresent(e -> failed.put(test.getDisplayName().replace("()", ""), e));
            }
        };
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(what)
                                .filters(EngineFilter.includeEngines("junit-jupiter"))
                                .build(),
                        listener);
        return failed;
    }
}
