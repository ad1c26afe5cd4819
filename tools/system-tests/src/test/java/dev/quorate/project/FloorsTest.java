package dev.quorate.project;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.ServiceLoader;
import java.util.concurrent.Executor;

/** Each module uses only those below it. */
@ArchTag("lint")
@AnalyzeClasses(packages = "dev.quorate", importOptions = ImportOption.DoNotIncludeTests.class)
class FloorsTest {
    @ArchTest
    static final ArchRule ARROWS_POINT_DOWNWARDS_ONLY = layeredArchitecture()
            .consideringOnlyDependenciesInAnyPackage("dev.quorate..")
            .layer("crypto")
            .definedBy("dev.quorate.crypto..")
            .layer("usig")
            .definedBy("dev.quorate.usig..")
            .layer("core")
            .definedBy("dev.quorate.core..")
            .layer("state engine")
            .definedBy("dev.quorate.state..")
            .layer("transport")
            .definedBy("dev.quorate.transport..")
            .layer("trace")
            .definedBy("dev.quorate.trace..")
            .layer("monitor")
            .definedBy("dev.quorate.monitor..")
            .layer("operator")
            .definedBy("dev.quorate.operator..")
            .layer("gateway")
            .definedBy("dev.quorate.gateway..")
            .layer("sample")
            .definedBy("dev.quorate.sample..")
            .layer("simulator")
            .definedBy("dev.quorate.simulator..")
            .layer("objects")
            .definedBy("dev.quorate.objects..")
            .layer("store test kit")
            .definedBy("dev.quorate.store.testkit..")
            .layer("JUnit extension")
            .definedBy("dev.quorate.junit..")
            .whereLayer("crypto")
            .mayNotAccessAnyLayer()
            .whereLayer("usig")
            .mayOnlyAccessLayers("crypto")
            .whereLayer("core")
            .mayOnlyAccessLayers("crypto", "usig")
            .whereLayer("state engine")
            .mayOnlyAccessLayers("crypto", "core")
            .whereLayer("transport")
            .mayOnlyAccessLayers("crypto", "usig", "core")
            .whereLayer("trace")
            .mayOnlyAccessLayers("crypto", "usig", "core")
            .whereLayer("monitor")
            .mayOnlyAccessLayers("crypto", "usig", "core", "transport")
            .whereLayer("operator")
            .mayOnlyAccessLayers("crypto", "usig", "core", "monitor", "objects")
            .whereLayer("gateway")
            .mayOnlyAccessLayers("crypto", "core", "transport", "operator", "objects")
            .whereLayer("sample")
            .mayOnlyAccessLayers("crypto", "usig", "core", "transport", "monitor", "operator", "objects", "gateway")
            .whereLayer("simulator")
            .mayOnlyAccessLayers("crypto", "usig", "core", "trace")
            .whereLayer("objects")
            .mayOnlyAccessLayers("crypto", "core", "simulator")
            .whereLayer("store test kit")
            .mayOnlyAccessLayers("crypto", "core")
            .whereLayer("JUnit extension")
            .mayOnlyAccessLayers("crypto", "core")
            .ensureAllClassesAreContainedInArchitectureIgnoring("dev.quorate.project", "dev.quorate.testing")
            .because("a floor that knows what stands on it cannot be used, tested or understood without it");

    @ArchTest
    static final ArchRule PLUG_INS_ARE_FOUND_IN_ONE_WAY = noClasses()
            .that()
            .doNotHaveSimpleName("Plugins")
            .and()
            .resideOutsideOfPackage("..testkit..")
            .should()
            .accessClassesThat()
            .belongToAnyOf(ServiceLoader.class)
            .because("the thread's class loader may not see the plug-ins: use Plugins.of");

    @ArchTest
    static final ArchRule LIBRARIES_USE_NO_POOL_OF_THE_APPLICATION = noClasses()
            .that()
            .resideOutsideOfPackages("..sample..", "..simulator..", "..testkit..", "..junit..", "..testing..")
            .should()
            .callMethodWhere(
                    DescribedPredicate.describe("it uses the common pool or Java's timer", FloorsTest::usesSharedPool))
            .because("the application can fill or block those: pass an executor, or use Schedulers");

    private static boolean usesSharedPool(JavaMethodCall call) {
        boolean hasExecutor =
                call.getTarget().getRawParameterTypes().stream().anyMatch(type -> type.isEquivalentTo(Executor.class));
        return call.getTargetOwner().getPackageName().startsWith("java.")
                && (call.getName().matches("commonPool|parallel\\w*|orTimeout|completeOnTimeout|delayedExecutor")
                        || (call.getName().endsWith("Async") && !hasExecutor));
    }

    @ArchTest
    static final ArchRule THE_OPERATOR_HAS_NO_CYCLES =
            slices().matching("dev.quorate.operator.(*)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule THE_SAMPLE_HAS_NO_CYCLES = slices().matching("dev.quorate.sample.(**)")
            .should()
            .beFreeOfCycles()
            .because("packages in a cycle can only be understood together");
}
