package dev.quorate.project;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.Executor;

/** The rules for all modules that their descriptors cannot state. */
@ArchTag("lint")
@AnalyzeClasses(packages = "dev.quorate", importOptions = ImportOption.DoNotIncludeTests.class)
class FloorsTest {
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
            .resideOutsideOfPackages(
                    "..sample..", "..simulator..", "..simulatedapp..", "..testkit..", "..junit..", "..testing..")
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

    /** A stable package is the front door of its internal ones, which use its types. */
    @ArchTest
    static final ArchRule INTERNAL_PACKAGES_FORM_NO_CYCLE = slices().assignedFrom(new InternalPackages())
            .should()
            .beFreeOfCycles()
            .because("packages in a cycle can only be understood together");

    private static final class InternalPackages implements SliceAssignment {
        private final Set<String> stable = Sources.stablePackages();

        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            String name = type.getPackageName();
            return name.startsWith("dev.quorate.") && !stable.contains(name)
                    ? SliceIdentifier.of(name)
                    : SliceIdentifier.ignore();
        }

        @Override
        public String getDescription() {
            return "the internal packages";
        }
    }
}
