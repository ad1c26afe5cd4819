package dev.quorate.core.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.receipt.Recoveries;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.storage.ReplicaStore;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The rules that keep the packages of the core apart. */
@ArchTag("lint")
@AnalyzeClasses(packages = "dev.quorate", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String CORE = "dev.quorate.core";
    private static final String SMR = CORE + ".smr";

    /** What the public package names of those below it, and why. */
    private static final Map<String, String> KNOWN_BELOW = Map.ofEntries(
            Map.entry("Backup -> backup.BackupReader", "a backup is verified without a runtime"),
            Map.entry("Backup -> backup.Trust", "against a configuration or a fingerprint"),
            Map.entry("ClusterHealth -> health.Links", "an observer judges links as a replica does"),
            Map.entry("Restore -> backup.BackupSet", "a restore merges backups"),
            Map.entry("Restore -> backup.Trust", "which it verifies"),
            Map.entry("Restore -> backup.Seeding", "and fills stores"),
            Map.entry("Recovery -> backup.BackupSet", "a recovery merges backups, too"),
            Map.entry("Recovery -> backup.Machine", "on real disks, or on those of the simulator"),
            Map.entry("Restore -> backup.Machine", "a store is seeded on a real disk"),
            Map.entry("Recovery -> backup.Trust", "and verifies them"),
            Map.entry("Recovery -> backup.Reexecution", "it executes their log"),
            Map.entry("Recovery -> runtime.DecisionCell", "and leaves the decision in a store"),
            Map.entry("Recovery -> runtime.EpochFile", "and in the history"),
            Map.entry("Replica -> backup.legacy.EarlierCalls", "an old log is rehearsed before a replica starts on it"),
            Map.entry("Replica -> storage.StoreProvider", "an application chooses the store of a replica"),
            Map.entry(
                    "ClusterFolder -> storage.FileStore",
                    "a replica that is started from a folder has its store there"),
            Map.entry("ReplicaStatus -> storage.Durability", "an operator sees what a replica's store promises"),
            Map.entry("MapService -> map.ServiceMap", "it holds the map, also outside a replica"),
            Map.entry("MapService -> service.Constants", "it tells whether a watch rule can read fields"),
            Map.entry("KeyedCalls -> map.ServiceMap", "outcomes are written beside the call, which may be undone"),
            Map.entry("KeyedCalls -> map.ReservedKeys", "the service does not see them"),
            Map.entry("KeyedCalls -> map.Totals", "nor their share in its map's size"),
            Map.entry("KeyedCalls -> service.KeyProbe", "it tells the replica that keys are supported"),
            Map.entry("KeyedCalls -> service.KeySupport", "which knows whether a wrapper has dropped one"),
            Map.entry("SignedChange -> proof.Excerpt", "receipts quote the last line of a change"),
            Map.entry("CallKey -> runtime.Fates", "an earlier attempt may have run"),
            Map.entry("CallKey -> runtime.ClientView", "it shares that with receipts"),
            Map.entry("KeyedCalls -> message.Origin", "a repeated call gets the receipt of its first execution"),
            Map.entry("KeyedCalls -> map.CallWrites", "a repeated call is acknowledged only with its first writes"),
            Map.entry("Operation -> message.Origin", "which the operation tells the replica"),
            Map.entry("ReplicatedService -> timer.TimerSource", "a stable package of its own"),
            Map.entry("MapService -> timer.TimerSource", "it passes on the timers in its map"),
            Map.entry("ClusterFolder -> service.GuessedVersion", "a first start checks a version that nobody chose"),
            Map.entry("Founding -> storage.StateEngineProvider", "a map on disk has room for more outcomes"),
            Map.entry("Restore -> runtime.EpochFile", "the kept configurations know of revoked keys"),
            Map.entry("Fingerprint -> backup.SettingsFiles", "it covers the settings that backups hold"),
            Map.entry("Party -> backup.SettingsFiles", "joining records them"),
            Map.entry("StateProof -> proof.ProofContent", "a proof is decoded without a runtime"),
            Map.entry("Replica -> runtime.ReplicaObserver", "a recorder is told all that a replica does"),
            Map.entry("Replica -> runtime.ReplicaSetup", "what the runtime starts a replica with"),
            Map.entry("Replica -> runtime.RuntimeProvider", "the runtime is found on the class path"),
            Map.entry("ClusterConfig -> runtime.Library", "its keys are the first that Bouncy Castle has to check"),
            Map.entry("ClusterConfig -> message.MessageSizes", "its limits must let every message fit into a record"),
            Map.entry("ClusterConfig -> message.Renewal", "a rejoin gives the next configuration"),
            Map.entry("ClusterFolder -> runtime.RuntimeProvider", "its clients keep their pins in it"),
            Map.entry("ClusterFolder -> runtime.TrustedReplicas", "those pins"),
            Map.entry("StateProof -> proof.ProofText", "a proof has a text form"),
            Map.entry("BftClient -> runtime.RuntimeProvider", "the same, for a client"));

    @ArchTest
    static void thePublicPackageKnowsNothingElseOfWhatImplementsIt(JavaClasses all) {
        Set<String> known = new TreeSet<>();
        for (JavaClass owner : all) {
            for (Dependency dependency : owner.getDirectDependenciesFromSelf()) {
                String target =
                        dependency.getTargetClass().getBaseComponentType().getName();
                if (owner.getPackageName().equals(CORE) && target.matches("dev\\.quorate\\.core\\.[a-z].*")) {
                    String source = owner.getName().substring(CORE.length() + 1).replaceAll("\\$.*", "");
                    known.add(source + " -> " + target.substring(CORE.length() + 1));
                }
            }
        }
        // The types of receipts, including the record of recoveries in a configuration, are stable API themselves.
        known.removeIf(dependency -> dependency.contains(" -> receipt."));
        // These hold only the formats and helpers of the public types.
        known.removeIf(dependency -> dependency.matches(".* -> (config|folder|keyed|restore)[.].*"));
        assertThat(known).containsExactlyInAnyOrderElementsOf(KNOWN_BELOW.keySet());
    }

    @ArchTest
    static final ArchRule PROTOCOLS_REACH_NO_STORE_CLIENT_OR_BACKUP = noClasses()
            .that()
            .resideInAnyPackage(CORE + ".pbft..", CORE + ".minbft..", SMR + "..")
            .should()
            .transitivelyDependOnClassesThat(
                    belongToAnyOf(ReplicaStore.class, ClusterFolder.class, BftClient.class, ServiceRunner.class)
                            .or(resideInAnyPackage(CORE + ".backup..", CORE + ".client..", CORE + ".driver..")))
            .because("whoever reads a protocol need not read them");

    @ArchTest
    static final ArchRule MESSAGES_KNOW_NO_FORMAT = noClasses()
            .that()
            .resideInAPackage(CORE + ".message..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    CORE + ".wire..",
                    CORE + ".smr..",
                    CORE + ".pbft..",
                    CORE + ".minbft..",
                    CORE + ".client..",
                    CORE + ".runtime..",
                    CORE + ".quorum..")
            .because("what is said does not depend on how it travels, nor on what follows from it");

    @ArchTest
    static final ArchRule THE_WIRE_KNOWS_NO_PROTOCOL = noClasses()
            .that()
            .resideInAPackage(CORE + ".wire..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    CORE + ".smr..",
                    CORE + ".pbft..",
                    CORE + ".minbft..",
                    CORE + ".client..",
                    CORE + ".runtime..",
                    CORE + ".quorum..")
            .because("validation is stateless: whoever checks a message knows no replica's state");

    @ArchTest
    static final ArchRule ONLY_THE_WIRE_KNOWS_PROTOBUF = noClasses()
            .that()
            .resideOutsideOfPackage(CORE + ".wire..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("com.google.protobuf..", CORE + ".wire.proto..")
            .because("nothing but the wire format would have to change with another encoding");

    @ArchTest
    static final ArchRule QUORUMS_ARE_ARITHMETIC = noClasses()
            .that()
            .resideInAPackage(CORE + ".quorum..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(CORE + ".wire..", CORE + ".smr..", CORE + ".pbft..", CORE + ".minbft..")
            .because("quorums are counted the same way whatever is counted");

    @ArchTest
    static final ArchRule BOOKKEEPING_KNOWS_NO_PROTOCOL = noClasses()
            .that()
            .resideInAPackage(CORE + ".smr..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(CORE + ".pbft..", CORE + ".minbft..", CORE + ".client..", CORE + ".runtime..")
            .because("the protocols use the bookkeeping by composition, not the other way round");

    @ArchTest
    static final ArchRule SHARED_PARTS_KNOW_NO_STREAMS = noClasses()
            .that()
            .resideInAPackage(CORE + ".smr..")
            .and()
            .doNotHaveFullyQualifiedName(SMR + ".Event$Certified") // It only carries a UI from the driver to MinBFT.
            .should()
            .dependOnClassesThat()
            .haveNameMatching(".*\\.(message\\.(Min|Stream|FetchLog|Beginning).*|Pasts|UniqueIdentifier)")
            .orShould()
            .accessField(Protocol.class, "MINBFT")
            .orShould()
            .accessField(Protocol.class, "PBFT")
            .because("they do not ask which protocol runs: MinBFT adds what it needs as a ProtocolState");

    /** The packages of {@code smr}, from the bottom up, as docs/internals/architecture.md lists them. */
    private static final List<String> LAYERS = Stream.of(
                    ".state",
                    "",
                    ".policy.link",
                    ".policy.stripe",
                    ".policy.admission",
                    ".policy.timeout",
                    ".request",
                    ".view",
                    ".execution",
                    ".checkpoint",
                    ".query",
                    ".policy.primary",
                    ".policy.pacing",
                    ".policy.periodic",
                    ".replica")
            .map(name -> SMR + name)
            .toList();

    /** Each part of replication can then be read without those that use it. */
    @ArchTest
    static void sharedPartsKnowOnlyThoseBelow(JavaClasses all) {
        for (JavaClass part : all.that(resideInAnyPackage(SMR + ".."))) {
            int layer = LAYERS.indexOf(part.getPackageName());
            assertThat(layer >= 0 || part.getSimpleName().equals("package-info"))
                    .as("%s has a layer", part.getName())
                    .isTrue();
            assertThat(part.getDirectDependenciesFromSelf().stream()
                            .filter(use -> LAYERS.indexOf(use.getTargetClass().getPackageName()) > layer))
                    .isEmpty();
        }
    }

    @ArchTest
    static final ArchRule EXECUTION_KNOWS_NO_VIEW_CHANGE = noClasses()
            .that()
            .resideInAnyPackage(SMR + ".execution", SMR + ".checkpoint", SMR + ".query")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(SMR + ".view")
            .because("the replicated state does not depend on the view in which a batch was committed");

    @ArchTest
    static void theReplicasPartsOnlyConstruct(JavaClasses all) {
        JavaClass parts = all.get(ReplicaParts.class);
        assertThat(parts.getFields()).isNotEmpty().allSatisfy(field -> {
            assertThat(field.getModifiers()).contains(JavaModifier.FINAL);
            assertThat(field.getRawType().getDirectDependenciesFromSelf())
                    .noneMatch(dependency -> dependency.getTargetClass().equals(parts));
        });
        assertThat(parts.getMethodReferencesFromSelf())
                .noneMatch(reference -> reference.getTargetOwner().equals(parts));
    }

    @ArchTest
    static final ArchRule PACKAGES_WITHOUT_CIRCLES = slices().matching(CORE + ".(**)")
            .should()
            .beFreeOfCycles()
            // A configuration's record of recoveries is a stable type, like those of the public package.
            .ignoreDependency(resideInAnyPackage(CORE + ".config"), belongToAnyOf(Recoveries.class))
            .because("packages in a circle can only be understood together");

    @ArchTest
    static final ArchRule ONLY_THE_RUNTIME_KNOWS_EARLIER_FORMATS = noClasses()
            .that()
            .resideOutsideOfPackages(CORE + ".runtime..", CORE + ".legacy..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(CORE + ".legacy..")
            .because("the rules of the protocols can be read without knowing what earlier releases stored");

    @ArchTest
    static final ArchRule PBFT_KNOWS_NOT_MINBFT = noClasses()
            .that()
            .resideInAPackage(CORE + ".pbft..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(CORE + ".minbft..")
            .because("each protocol is readable against its own paper");

    @ArchTest
    static final ArchRule MINBFT_KNOWS_NOT_PBFT = noClasses()
            .that()
            .resideInAPackage(CORE + ".minbft..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(CORE + ".pbft..")
            .allowEmptyShould(true)
            .because("each protocol is readable against its own paper");
}
