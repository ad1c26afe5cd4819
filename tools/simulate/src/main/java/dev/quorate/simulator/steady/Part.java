package dev.quorate.simulator.steady;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.smr.policy.link.Throughput;
import dev.quorate.simulator.byzantine.Behaviour;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.byzantine.HidePadding;
import dev.quorate.simulator.byzantine.PadWithBatches;
import dev.quorate.simulator.byzantine.Slowdowns;
import dev.quorate.simulator.byzantine.Throttles;
import dev.quorate.simulator.byzantine.Usurpers;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/** One thing that faulty members do. Any parts combine into an {@link Attack}. */
@SuppressWarnings("ImmutableEnumChecker") // Its lambdas capture nothing.
enum Part {
    // --- replicas, while they are the primary

    /** Orders a little more than the thinnest links would carry. */
    PACES(testbed -> new Throttles.Pace(1.1 * floorPerSecond(testbed))),
    /** Grants turns only at that rate. */
    RATIONS(testbed -> new Throttles.Ration(floorPerSecond(testbed))),
    /** Takes up requests just before their clients would complain. */
    LINGERS(testbed -> new Slowdowns.DelayRequests(Limit.CLIENT_RETRY, 0.48)),
    /** Takes up requests just before it would count as silent. */
    DELAYS(testbed -> new Slowdowns.DelayRequests(Limit.VIEW_TIMEOUT, 0.85)),
    /** Holds requests just so long that their sessions need a turn for the next. */
    SLOWS(testbed -> new Throttles.Hold(testbed.callers().size(), 1_100 * Testbed.MILLI)),
    /** Holds the requests of correct clients for most of their timeout. */
    HOLDS(testbed -> new Throttles.Hold(testbed.callers().size(), 6 * Testbed.SECOND)),
    /** Holds them for exactly their timeout. */
    EXPIRES(testbed -> new Throttles.Hold(testbed.callers().size(), 10 * Testbed.SECOND)),
    /** Holds them until they have expired. */
    STARVES(testbed -> new Throttles.Hold(testbed.callers().size(), 30 * Testbed.SECOND)),
    TRICKLES(testbed -> new Slowdowns.Trickle()),
    DEAF(testbed -> new Slowdowns.Deaf()),

    // --- replicas, in any role

    REJOINS(testbed -> testbed.behaviour(ByzantineKind.REJOINS)),
    REJOINS_TO_LEAD(testbed -> testbed.behaviour(ByzantineKind.REJOINS_TO_LEAD)),
    /** As the primary, ends one epoch after another without any delay. */
    SPINS(Testbed::spin),
    CLINGS(testbed -> new Usurpers.Cling()),
    WITHHOLDS_VOTES(testbed -> new Usurpers.WithholdVotes()),
    KEEPS_ASKING(testbed -> new Slowdowns.KeepAsking()),
    MUTE(testbed -> new Throttles.Mute()),
    RESIGNS(testbed -> new Throttles.Resign()),
    LAGS(testbed -> new Throttles.FeignLag()),
    PADS(testbed -> new PadWithBatches(testbed.witness().id())),
    HIDES_PADDING(testbed -> new HidePadding(HidePadding.Before.VIEW_CHANGE, Integer.MAX_VALUE)),

    // --- clients

    /** Complains of every correct primary. */
    UNSEATS(
            (testbed, isCorrect) -> testbed.faultyClient().complainOf(isCorrect),
            message -> message instanceof Complaint complaint && !complaint.isComparison()),
    USES_UP_TRIALS(
            (testbed, isCorrect) -> testbed.faultyClient().askForTrials(),
            message -> message instanceof Complaint complaint && complaint.isComparison()),
    /** Makes small calls, so that a primary which serves nobody else is not silent. */
    CHATTERS(
            (testbed, isCorrect) -> testbed.secondFaultyClient().keepCalling(16, 1, Testbed.SECOND / 4),
            message -> message instanceof Request request && !request.id().isQuestion() && !isLarge(request)),
    /** Keeps announcing one request of the largest size. */
    FEIGNS((testbed, isCorrect) -> testbed.faultyClient().reserveInVain(), Part::isReservation),
    /** Reserves all the turns that it may, and uses none. */
    HOARDS((testbed, isCorrect) -> testbed.faultyClient().hoardTurns(), Part::isReservation),
    /** Always has one turn of a single byte. */
    NIBBLES((testbed, isCorrect) -> testbed.secondFaultyClient().reserveOneByte(), Part::isReservation),
    /** Keeps requests of the largest size under way, without waiting for turns. */
    FLOODS((testbed, isCorrect) -> testbed.faultyClient().sendLargeRequests(), Part::isLarge),
    /** The same with requests that are too small to be announced, which a replaced primary then hands over. */
    STUFFS((testbed, isCorrect) -> testbed.faultyClient().sendMediumRequests(), Part::isLarge),
    /** Two clients greet each correct primary with a request of the largest size, so that its votes wait behind the second. */
    AMBUSHES(
            (testbed, isCorrect) -> {
                testbed.faultyClient().greet(isCorrect);
                testbed.secondFaultyClient().greet(isCorrect);
            },
            Part::isLarge),
    /** Now and then sends a correct primary an unannounced request of the largest size, so that it seems silent. */
    SURPRISES((testbed, isCorrect) -> testbed.faultyClient().surprise(isCorrect), Part::isLarge);

    /** What a faulty client does, given which replicas are correct. */
    private interface Script extends BiConsumer<Testbed, IntPredicate> {}

    /** Null for a part of clients. */
    private final Function<Testbed, Behaviour> behaviour;

    private final Script script;
    private final Predicate<Message> isAct;

    Part(Function<Testbed, Behaviour> behaviour) {
        this.behaviour = behaviour;
        this.script = null;
        this.isAct = null;
    }

    Part(Script script, Predicate<Message> isAct) {
        this.behaviour = null;
        this.script = script;
        this.isAct = isAct;
    }

    boolean isOfReplicas() {
        return behaviour != null;
    }

    boolean isHarmless() {
        return this == MUTE || this == RESIGNS;
    }

    boolean needsUsigs() {
        return this == PADS || this == HIDES_PADDING;
    }

    /** For one faulty replica. It acts whenever it departs from the protocol. */
    Behaviour behaviour(Testbed testbed, Runnable onAct) {
        return new Observed(behaviour.apply(testbed), onAct);
    }

    /** Sets the faulty clients to work. They act whenever a replica accepts one of this part's messages. */
    void start(Testbed testbed, IntPredicate isCorrect, Runnable onAct) {
        script.accept(testbed, isCorrect);
        testbed.onAcceptedFromFaultyClient(message -> {
            if (isAct.test(message)) {
                onAct.run();
            }
        });
    }

    private static double floorPerSecond(Testbed testbed) {
        Limits limits = testbed.config().limits();
        return 1_000.0
                * new Throughput(limits, testbed.config().n()).floorPerTick()
                / limits.get(Limit.STATUS_INTERVAL);
    }

    private static boolean isReservation(Message message) {
        return message instanceof Request request
                && request.id().isQuestion()
                && Reservation.in(request).isPresent();
    }

    private static boolean isLarge(Message message) {
        return message instanceof Request request && request.operation().length() > 16 << 10;
    }
}
