package dev.quorate.core.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.smr.replica.BaseReplica;
import dev.quorate.core.smr.request.Replies;
import dev.quorate.core.smr.request.Uploads;
import dev.quorate.core.smr.state.SessionTable;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Keeps {@code smr.policy} from breaking safety (docs/internals/architecture.md, "Safety and policy"). It lists every effect and message
 * that policy creates, and every call with which policy changes the state of another class. The check cannot see into a lambda that
 * policy is given, or a change to a collection that policy is given or that a query has returned.
 */
@ArchTag("lint")
@AnalyzeClasses(packages = "dev.quorate", importOptions = ImportOption.DoNotIncludeTests.class)
class PolicyBoundaryTest {
    private static final String POLICY = "dev.quorate.core.smr.policy";

    private static final Map<String, String> ALLOWED = Map.ofEntries(
            Map.entry("new Send", "the network may lose, repeat and redirect any signed message anyway"),
            Map.entry("new Broadcast", "the same"),
            Map.entry("new StartTimer", "safety does not depend on time"),
            Map.entry("Effects.add", "it adds only these effects"),
            Map.entry("Effects.report", "a notice goes only to observers"),
            Map.entry("Effects.reject", "the same"),
            Map.entry("new FetchBatch", "a request for a batch promises nothing"),
            Map.entry("new FetchCommitted", "the same, for positions"),
            Map.entry("new ReqCheckpoint", "the same, for a checkpoint"),
            Map.entry("new Stable", "the receiver checks its certificate"),
            Map.entry("new Stripe", "the proposal that stripes restore is validated like any other"),
            Map.entry("Sealer.seal", "it signs only these messages"),
            Map.entry("Sealer.sealAll", "the same"),
            Map.entry("MessageValidator.validate", "the driver takes only signed messages from stripes"),
            Map.entry("Bytes.unsafeArray", "the erasure code only reads it"),
            Map.entry("Bytes.unsafeBuffer", "the same"),
            Map.entry("Synchronizer.suspect", "a replica may ask for a view change at any time"),
            Map.entry("Synchronizer.onTick", "its timeouts lead only to such requests"),
            Map.entry("Synchronizer.setBusy", "it only delays such a request"),
            Map.entry("StatusHandler.status", "a STATUS promises nothing"),
            Map.entry("Rejoins.startOver", "it only changes when a REJOIN is forwarded"),
            Map.entry("CatchUp.ask", "it only asks peers for what is committed"));

    private static final String CHANGES_A_COLLECTION =
            "(add|put|remove|poll|offer|compute|replace|retain).*|clear|merge|set|push|pop";

    @ArchTest
    static void policyCreatesNoBindingEffectVoteOrReply(JavaClasses all) {
        assertThat(powersOf(all.that(resideInAPackage(POLICY + "..")))).isEqualTo(new TreeSet<>(ALLOWED.keySet()));
    }

    /** Does what policy must not. */
    static final class Overreaching {
        void persistsARecord(Effects effects) {
            effects.add(new Effect.Persist(SequenceNumber.ZERO, Bytes.EMPTY));
        }

        void signsAVote(Sealer sealer, Digest batch) {
            sealer.seal(new Prepare(new ReplicaId(0), View.ZERO, SequenceNumber.ZERO, batch));
        }

        void schedulesCalls(Execution execution, SessionTable sessions, RequestId call) {
            execution.advance(at -> Optional.of(Batch.MARKER));
            sessions.schedule(call, execution.scheduled());
        }

        void replies(Replies replies, RequestId question) {
            replies.toQuestion(question, 0, View.ZERO);
        }

        void signsACopy(Sealer sealer, PrePrepare proposal) {
            sealer.seal(proposal.with(Batch.MARKER));
        }

        void callsThroughAnInterface(ReplicaProtocol replica, Event event) {
            replica.handle(event);
        }
    }

    @ArchTest
    static void theCheckNoticesEachBreach(JavaClasses all) {
        JavaClasses breaches = new ClassFileImporter()
                .importClasses(
                        Overreaching.class,
                        Execution.class,
                        SessionTable.class,
                        Replies.class,
                        Uploads.class,
                        Effects.class,
                        PrePrepare.class,
                        ReplicaProtocol.class,
                        BaseReplica.class);
        assertThat(powersOf(Set.of(breaches.get(Overreaching.class))))
                .contains(
                        "new Persist",
                        "new Prepare",
                        "Execution.advance",
                        "SessionTable.schedule",
                        "Replies.toQuestion",
                        "PrePrepare.with",
                        "BaseReplica.handle")
                .doesNotContain("Execution.scheduled");
    }

    private static Set<String> powersOf(Collection<JavaClass> classes) {
        Set<String> powers = new TreeSet<>();
        for (JavaClass type : classes) {
            type.getCodeUnits().stream()
                    .flatMap(PolicyBoundaryTest::callees)
                    .forEach(callee -> collect(callee, powers));
            type.getFieldAccessesFromSelf().stream()
                    .filter(access -> isWrite(access) && isSafetyCode(access.getTargetOwner()))
                    .forEach(access -> powers.add(access.getTargetOwner().getSimpleName() + "." + access.getName()));
        }
        return powers;
    }

    private static void collect(JavaCodeUnit callee, Set<String> powers) {
        JavaClass owner = callee.getOwner();
        if (callee.isConstructor() && isEffectOrMessage(owner)) {
            powers.add("new " + owner.getSimpleName());
        } else if (callee.getModifiers().contains(JavaModifier.STATIC)
                && isEffectOrMessage(callee.getRawReturnType())) {
            powers.add("new " + callee.getRawReturnType().getSimpleName());
        } else if (owner.isEquivalentTo(Sealer.class)
                || owner.isEquivalentTo(MessageValidator.class)
                || callee.getName().startsWith("unsafe")
                || isCommand(callee, new HashSet<>())) {
            powers.add(owner.getSimpleName() + "." + callee.getName());
        }
    }

    private static boolean isSafetyCode(JavaClass type) {
        return type.getPackageName()
                .matches("dev\\.quorate\\.core\\.(smr(?!\\.policy)|pbft|minbft|quorum|message|wire(?!\\.proto))\\b.*");
    }

    private static boolean isWrite(JavaFieldAccess access) {
        return access.getAccessType() == JavaFieldAccess.AccessType.SET;
    }

    private static boolean isEffectOrMessage(JavaClass type) {
        return type.isAssignableTo(Effect.class) || type.isAssignableTo(Message.class);
    }

    /** Whether it creates an effect or a message, or changes a field or a field's collection, by itself or through its callees. */
    private static boolean isCommand(JavaCodeUnit code, Set<JavaCodeUnit> seen) {
        // The unsigned CHECKPOINT in the certificate of an epoch's first state is no vote.
        boolean isFirstCertificate = code.getOwner().isEquivalentTo(StableCertificate.class)
                && code.getName().equals("ofBegin");
        if (!seen.add(code) || !isSafetyCode(code.getOwner()) || isFirstCertificate) {
            return false;
        } else if (code.isConstructor()) {
            return isEffectOrMessage(code.getOwner());
        }
        Set<JavaFieldAccess> fields = code.getFieldAccesses();
        boolean setsAField = fields.stream().anyMatch(PolicyBoundaryTest::isWrite);
        boolean changesACollection =
                fields.stream().anyMatch(it -> isCollection(it.getTarget().getRawType()))
                        && DeterminismTest.calls(code)
                                .anyMatch(it -> isCollection(it.getTargetOwner())
                                        && it.getName().matches(CHANGES_A_COLLECTION));
        return setsAField || changesACollection || callees(code).anyMatch(callee -> isCommand(callee, seen));
    }

    private static boolean isCollection(JavaClass type) {
        return type.isAssignableTo(Collection.class) || type.isAssignableTo(Map.class);
    }

    private static Stream<JavaCodeUnit> callees(JavaCodeUnit code) {
        return DeterminismTest.calls(code)
                .flatMap(access -> access.getTarget().resolveMember().stream())
                .flatMap(PolicyBoundaryTest::withOverrides);
    }

    /** A call of one of the core's methods may run any method that overrides it. */
    private static Stream<JavaCodeUnit> withOverrides(JavaCodeUnit code) {
        if (!(code instanceof JavaMethod) || !code.getOwner().getName().startsWith("dev.quorate.core")) {
            return Stream.of(code);
        }
        Stream<JavaMethod> overrides = code.getOwner().getAllSubclasses().stream()
                .flatMap(type -> type.getMethods().stream())
                .filter(it -> it.getName().equals(code.getName())
                        && it.getRawParameterTypes().equals(code.getRawParameterTypes()));
        return Stream.concat(Stream.of(code), overrides);
    }
}
