package dev.quorate.objects;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@ArchTag("lint")
@AnalyzeClasses(packages = "dev.quorate.objects", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String SIMULATION = "dev.quorate.objects.ObjectSimulation.*";

    @ArchTest
    static final ArchRule OBJECTS_STAND_ON_THE_PUBLIC_CORE = classes()
            .that()
            .haveNameNotMatching(SIMULATION)
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            "dev.quorate.objects..",
                            "dev.quorate.core",
                            "dev.quorate.core.receipt",
                            "dev.quorate.core.timer",
                            "dev.quorate.core.wrapper",
                            "dev.quorate.crypto",
                            "com.google.protobuf",
                            "org.jspecify.annotations",
                            "org.slf4j",
                            "java..")
                    // For LocalClient, to check restores and watch rules, and to let a test see a failed assertion.
                    .or(nameMatching("dev.quorate.core.map.(ServiceMap.*|UncontainedError|FailedAssertionException)"))
                    // Readers have their own copies of the objects.
                    .or(nameMatching("dev.quorate.core.map.(ServiceCopies.*|MapRead)"))
                    // LocalClient tells the map its level and wrappers, as a replica does. ObjectService lays out the
                    // whole map itself.
                    .or(nameMatching("dev.quorate.core.(map.ServiceScope.*|service.WrapperChain|map.ReservedKeys)"))
                    .or(nameMatching("dev.quorate.core.service.(Constants|LogText|DueTimers|KeySupport)"))
                    // One check serves objects and byte-level services.
                    .or(nameMatching("dev.quorate.core.check.(ServiceCheck|EntryPoints|ClassFiles)"))
                    // All blocking calls treat interrupts alike, and all views amend a fate alike.
                    .or(nameMatching("dev.quorate.core.(runtime.(Blocking|Fates|ClientView)|client.Failures)"))
                    .or(nameMatching("dev.quorate.crypto.(plugin.Plugins|threads.Schedulers)"))
                    // A load keeps its progress as durably as a replica its files.
                    .or(nameMatching("dev.quorate.crypto.files.(DurableWrite|TextFiles|DirectoryLock)"))
                    // It must know how large a key is, and for how long a retry is safe.
                    .or(nameMatching("dev.quorate.core.(keyed.KeyedFormat|message.Request)"))
                    // An EntryProof has the same text form as the core's proofs.
                    .or(nameMatching("dev.quorate.core.proof.ProofText"))
                    // For LocalClient.open, which reuses the core's replay.
                    .or(nameMatching("dev.quorate.core.backup.OpenedBackup"))
                    .and(com.tngtech.archunit.base.DescribedPredicate.not(nameMatching(SIMULATION))))
            .because("users could write all of this themselves, and production runs without the simulator");

    @ArchTest
    static final ArchRule ONLY_UNIT_TESTS_OPEN_BACKUPS = classes()
            .that()
            .haveNameNotMatching("dev.quorate.objects.(LocalClient|local.LocalHost)")
            .should()
            .onlyDependOnClassesThat()
            .haveNameNotMatching("dev.quorate.core.backup.OpenedBackup")
            .because("it believes the file's own configuration");

    /** The root package is left out: it assembles the others, and they name its types. */
    @ArchTest
    static final ArchRule SUBPACKAGES_HAVE_NO_CYCLES =
            slices().matching("dev.quorate.objects.(*)..").should().beFreeOfCycles();
}
