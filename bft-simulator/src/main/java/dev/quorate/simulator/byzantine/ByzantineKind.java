package dev.quorate.simulator.byzantine;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.simulator.kernel.Randomness;
import java.util.List;

/** The ways in which a replica of a random run may be faulty; it may have several of them. */
public enum ByzantineKind {
    EQUIVOCATES,
    VOTES_FOR_ALL,
    WITHHOLDS,
    DELAYS,
    REPEATS,
    REPLAYS,
    /** Sends lies of the same type beside or instead of its messages. */
    MUTATES,
    CORRUPTS,
    FORGES,
    FLOODS_FUTURE,
    REPROPOSES,
    FORGES_REQUESTS,
    LIES_IN_REPLIES,
    LIES_IN_CHECKPOINTS,
    LIES_IN_STATUS,
    EQUIVOCATES_IN_VIEW_CHANGES,
    WITHHOLDS_NEW_VIEWS,
    SPAMS_VIEW_CHANGES,
    DAWDLES,
    LIES_IN_STATE,
    TRICKLES_STATE,
    LIES_ABOUT_TIME,
    /** Like {@link #MUTATES}, and also sends lies of any type out of the blue. */
    IMPROVISES,

    /** Only in runs on a map. */
    LIES_ABOUT_NODES,

    /** These are for MinBFT only. */
    BREAKS_ORDER,
    VOTES_OUT_OF_TURN,
    CONFUSES_VIEWS,
    BURNS_COUNTERS,
    LIES_ABOUT_STREAMS,
    LIES_IN_MIN_STATUS,
    PINS_STREAMS,
    INVENTS_EPOCHS,
    /** Rejoins without having forgotten anything, and goes on with its old USIG, too. */
    USES_OLD_USIG,
    /** These are {@linkplain #isStrategy strategies}. */
    REJOINS,
    REJOINS_TO_LEAD,
    CENSORS,
    HELPS_NOBODY,
    /** These are strategies for MinBFT only. */
    KEEPS_ALL_STARTS,
    KEEPS_ANOTHER_START,
    KEEPS_OWN_START,
    PADS_STREAM,
    FILLS_QUOTA,
    LEAVES_GAP,

    /** These strategies are {@linkplain #isSlowdown slowdowns}. */
    IGNORES_CLIENTS,
    DELAYS_REQUESTS,
    TRICKLES_REQUESTS,
    KEEPS_ASKING,
    ORDERS_NULL_BATCHES,
    FAVOURS_SOME,
    FALLS_SILENT,
    REPLAYS_IN_BURSTS,
    SPOILS_CERTIFICATES,
    HURRIES_IN_EVERY_TURN,
    /** These are slowdowns for MinBFT only. */
    PADS_BEFORE_VIEW_CHANGE,
    PADS_BEFORE_VOTES,
    REPLAYS_BEGINS,
    /** This and the following are no strategies. */
    LIES_IN_CROSS_CHECKS,
    FORGES_RECEIPTS,
    IGNORES_TIMERS;

    /** Whether only the runs with slowdowns draw it. */
    public boolean isSlowdown() {
        return switch (this) {
            case IGNORES_CLIENTS, DELAYS_REQUESTS, TRICKLES_REQUESTS, KEEPS_ASKING, ORDERS_NULL_BATCHES -> true;
            case FAVOURS_SOME, FALLS_SILENT, REPLAYS_IN_BURSTS, SPOILS_CERTIFICATES -> true;
            case HURRIES_IN_EVERY_TURN, PADS_BEFORE_VIEW_CHANGE, PADS_BEFORE_VOTES, REPLAYS_BEGINS -> true;
            default -> false;
        };
    }

    /** Whether it is a strategy: it avoids what would give the replica away, and does harm only over many windows. */
    public boolean isStrategy() {
        return switch (this) {
            case REJOINS, REJOINS_TO_LEAD, CENSORS, HELPS_NOBODY -> true;
            case KEEPS_ALL_STARTS, KEEPS_ANOTHER_START, KEEPS_OWN_START, PADS_STREAM, FILLS_QUOTA, LEAVES_GAP -> true;
            default -> isSlowdown();
        };
    }

    /**
     * The kind to use in a protocol: this kind or, if the protocol lacks the messages that it lies about, a kind that does as much
     * harm.
     */
    public ByzantineKind in(Protocol protocol) {
        if (protocol != Protocol.MINBFT) {
            return this;
        }
        return switch (this) {
            case EQUIVOCATES -> BREAKS_ORDER;
            case VOTES_FOR_ALL -> VOTES_OUT_OF_TURN;
            case LIES_IN_STATUS -> LIES_IN_MIN_STATUS;
            case EQUIVOCATES_IN_VIEW_CHANGES -> CONFUSES_VIEWS;
            default -> this;
        };
    }

    /** A behaviour of this kind, as strong as drawn. Behaviours have state: each replica gets its own. */
    public Behaviour create(Randomness random) {
        return switch (this) {
            case EQUIVOCATES -> new Equivocate(random.chance(0.5) ? 1 : 0.2);
            case VOTES_FOR_ALL -> new VoteForAll();
            case WITHHOLDS -> new Meddling.Withhold(random.pick(List.of(0.3, 0.6, 1.0)));
            case DELAYS -> new Meddling.Delay(random.skewed(1_000_000, 2_000_000_000));
            case REPEATS -> new Meddling.Repeat(random.between(2, 4));
            case REPLAYS -> new Meddling.Replay();
            case MUTATES -> new Improvise(random.chance(0.5) ? 0.1 : 0.7, false);
            case CORRUPTS -> new Meddling.Corrupt(0.2);
            case FORGES -> new Meddling.Forge();
            case FLOODS_FUTURE -> new Meddling.FloodFuture();
            case REPROPOSES -> new Repropose(false, false);
            case FORGES_REQUESTS -> new Repropose(true, false);
            case LIES_IN_REPLIES -> new Lies.InReplies();
            case LIES_IN_CHECKPOINTS -> new Lies.InCheckpoints(random.chance(0.5));
            case LIES_IN_STATUS -> new Lies.InStatus();
            case EQUIVOCATES_IN_VIEW_CHANGES -> new ViewChangeLies.Equivocate();
            case WITHHOLDS_NEW_VIEWS -> new ViewChangeLies.WithholdNewView(random.pick(List.of(0.3, 0.6)));
            case SPAMS_VIEW_CHANGES -> new ViewChangeLies.Spam();
            case DAWDLES -> new Meddling.Dawdle(random.pick(List.of(0.5, 0.8, 0.95)));
            case LIES_IN_STATE -> new Lies.InState(random.chance(0.2), random.chance(0.5));
            case TRICKLES_STATE -> new Lies.TrickleState();
            case LIES_ABOUT_NODES -> new NodeLies(random.pick(List.of(0.3, 1.0)));
            case LIES_ABOUT_TIME -> new Repropose(false, true);
            case IMPROVISES -> new Improvise(random.pick(List.of(0.02, 0.1, 0.5)), true);
            case BREAKS_ORDER -> new UsigLies.BreakOrder(random.pick(List.of(0.05, 0.3, 1.0)));
            case VOTES_OUT_OF_TURN -> new UsigLies.VoteOutOfTurn();
            case CONFUSES_VIEWS -> new UsigLies.ConfuseViews();
            case BURNS_COUNTERS ->
                new UsigLies.BurnCounters(random.pick(List.of(0.05, 0.2, 0.6)), random.pick(List.of(0.0, 0.1, 1.0)));
            case LIES_ABOUT_STREAMS -> new StreamLies.InCheckpoints(StreamLies.Positions.ANY);
            case PINS_STREAMS -> new StreamLies.InCheckpoints(StreamLies.Positions.FIRST);
            case INVENTS_EPOCHS -> new StreamLies.InCheckpoints(StreamLies.Positions.OF_INVENTED_EPOCHS);
            case LIES_IN_MIN_STATUS -> new StreamLies.InStatus();
            case USES_OLD_USIG -> new OldUsig();
            case REJOINS -> new Rejoining(true);
            case REJOINS_TO_LEAD -> new Rejoining(false);
            case CENSORS -> new Refusals.Censor(random.chance(0.5) ? 1 : 0.5);
            case HELPS_NOBODY -> new Refusals.HelpNobody();
            case KEEPS_ALL_STARTS -> new KeepStarts(KeepStarts.Kept.ALL);
            case KEEPS_ANOTHER_START -> new KeepStarts(KeepStarts.Kept.ANOTHER);
            case KEEPS_OWN_START -> new KeepStarts(KeepStarts.Kept.OWN);
            case PADS_STREAM -> new PadStream(random.pick(List.of(1, 2, 4)), false);
            case FILLS_QUOTA -> new PadStream(random.pick(List.of(1, 2, 4)), true);
            case LEAVES_GAP -> new Refusals.LeaveGap(random.skewed(1, 50));
            case IGNORES_CLIENTS -> new Slowdowns.Deaf();
            case DELAYS_REQUESTS ->
                new Slowdowns.DelayRequests(
                        random.pick(List.of(Limit.CLIENT_RETRY, Limit.VIEW_TIMEOUT)), random.fraction());
            case TRICKLES_REQUESTS -> new Slowdowns.Trickle();
            case KEEPS_ASKING -> new Slowdowns.KeepAsking();
            case ORDERS_NULL_BATCHES -> new OrderNullBatches(random.skewed(1, 10), false);
            case HURRIES_IN_EVERY_TURN -> new OrderNullBatches(1, true);
            case PADS_BEFORE_VIEW_CHANGE -> new HidePadding(HidePadding.Before.VIEW_CHANGE, random.between(1, 2));
            case PADS_BEFORE_VOTES -> new HidePadding(HidePadding.Before.VOTES, random.between(1, 2));
            case REPLAYS_BEGINS -> new ReplayBegins();
            case FAVOURS_SOME -> new Favour(random);
            case FALLS_SILENT -> new Slowdowns.FallSilent(random.chance(0.2) ? 0 : random.between(1, 25));
            case REPLAYS_IN_BURSTS -> new ReplayInBursts(random);
            case SPOILS_CERTIFICATES -> new SpoilCertificates();
            case FORGES_RECEIPTS -> new ReceiptLies();
            case IGNORES_TIMERS -> new Refusals.IgnoreTimers();
            case LIES_IN_CROSS_CHECKS -> new CrossCheckLies(random.pick(List.of(0.0, 0.2)));
        };
    }
}
