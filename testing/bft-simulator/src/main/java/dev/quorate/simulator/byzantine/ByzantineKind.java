package dev.quorate.simulator.byzantine;

import static dev.quorate.core.Protocol.MINBFT;
import static dev.quorate.core.Protocol.PBFT;
import static dev.quorate.simulator.byzantine.ByzantineKind.Repertoire.LIES;
import static dev.quorate.simulator.byzantine.ByzantineKind.Repertoire.PLAYING_FOR_TIME;
import static dev.quorate.simulator.byzantine.ByzantineKind.Repertoire.SLOWDOWNS;
import static dev.quorate.simulator.byzantine.ByzantineKind.Repertoire.STRATEGIES;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.simulator.kernel.Randomness;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * The ways in which a replica of a random run may be faulty; it may have several of them. Each kind has a weight in percent, the protocol
 * that it is limited to, if any, and the repertoires that contain it, its own first. An attacker's messages pass through its kinds in this
 * order: one that rejoins has to see its own HANDOVER.
 */
@SuppressWarnings("ImmutableEnumChecker") // The lists are immutable.
public enum ByzantineKind {
    /** Rejoins in every epoch, which forces snapshots. */
    REJOINS(28, STRATEGIES, SLOWDOWNS, PLAYING_FOR_TIME),
    /** Rejoins until it is the primary. */
    REJOINS_TO_LEAD(14, STRATEGIES, SLOWDOWNS),
    /** Ignores some or all clients. */
    CENSORS(30, STRATEGIES),
    /** Answers no client, and helps no lagging peer. */
    HELPS_NOBODY(20, STRATEGIES),

    EQUIVOCATES(20, PBFT, LIES),
    VOTES_FOR_ALL(20, PBFT, LIES),
    WITHHOLDS(15, LIES, STRATEGIES),
    DELAYS(20, LIES),
    /** Withholds or delays its answers to probes and reservations. */
    DELAYS_ANSWERS(30, LIES, STRATEGIES, SLOWDOWNS, PLAYING_FOR_TIME),
    REPEATS(20, LIES),
    REPLAYS(20, LIES),
    /** Sends lies of the same type beside or instead of its messages. */
    MUTATES(20, LIES),
    /** Like {@link #MUTATES}, and also sends lies of any type out of the blue. */
    IMPROVISES(60, LIES),
    CORRUPTS(20, LIES),
    FORGES(20, LIES),
    FLOODS_FUTURE(20, LIES),
    REPROPOSES(20, LIES),
    FORGES_REQUESTS(25, LIES),
    LIES_IN_REPLIES(20, LIES),
    /** Withholds, delays or corrupts the parts of large answers. */
    SPOILS_PARTS(20, LIES),
    LIES_IN_CHECKPOINTS(20, LIES),
    LIES_IN_STATUS(20, PBFT, LIES),
    EQUIVOCATES_IN_VIEW_CHANGES(25, PBFT, LIES),
    WITHHOLDS_NEW_VIEWS(20, LIES),
    SPAMS_VIEW_CHANGES(15, LIES, STRATEGIES),
    DAWDLES(12, LIES, STRATEGIES),
    /** Forges or withholds the parts of a state, and forges the batches that peers fetch. */
    LIES_IN_STATE(20, LIES),
    TRICKLES_STATE(15, LIES),
    LIES_ABOUT_TIME(15, LIES),
    BREAKS_ORDER(40, MINBFT, LIES),
    VOTES_OUT_OF_TURN(40, MINBFT, LIES),
    CONFUSES_VIEWS(45, MINBFT, LIES),
    BURNS_COUNTERS(40, MINBFT, LIES),
    LIES_ABOUT_STREAMS(40, MINBFT, LIES),
    LIES_IN_MIN_STATUS(40, MINBFT, LIES),
    PINS_STREAMS(15, MINBFT, LIES),
    INVENTS_EPOCHS(15, MINBFT, LIES),
    /** Rejoins without having forgotten anything, and goes on with its old USIG, too. */
    USES_OLD_USIG(30, MINBFT, LIES),

    /** This and the next two order STARTS that leave some streams where they are. */
    KEEPS_ALL_STARTS(15, MINBFT, STRATEGIES),
    KEEPS_ANOTHER_START(35, MINBFT, STRATEGIES),
    KEEPS_OWN_START(25, MINBFT, STRATEGIES),
    PADS_STREAM(18, MINBFT, STRATEGIES),
    LEAVES_GAP(20, MINBFT, STRATEGIES),

    /** Reads nothing that a client sends. */
    IGNORES_CLIENTS(12, SLOWDOWNS),
    /** As the primary, takes up each request late. */
    DELAYS_REQUESTS(13, SLOWDOWNS),
    /** As the primary, takes up one client's requests one at a time. */
    TRICKLES_REQUESTS(15, SLOWDOWNS),
    /** As the primary, proposes only null batches, as fast as checkpoints become stable. */
    ORDERS_NULL_BATCHES(20, SLOWDOWNS),
    /** Orders null batches whenever it is the primary, to undo a doubled timeout. */
    HURRIES_IN_EVERY_TURN(35, PLAYING_FOR_TIME),
    /** Asks everybody for votes, states, checkpoints and the next view. */
    KEEPS_ASKING(18, SLOWDOWNS, PLAYING_FOR_TIME),
    /** Puts a signed but malformed CHECKPOINT of its own into the certificate of any message. */
    SPOILS_CERTIFICATES(25, SLOWDOWNS),
    /** Sends each kind of message to a few replicas only. May urge one to leave the view, and stop answering clients. */
    FAVOURS_SOME(50, SLOWDOWNS),
    /** Follows another replica's signed message with that replica's earlier ones. */
    REPLAYS_IN_BURSTS(25, SLOWDOWNS, PLAYING_FOR_TIME),
    /** Stays connected but sends nothing, from the start or from some time on. */
    FALLS_SILENT(25, SLOWDOWNS),
    /** Pads its stream in each view and shows only one replica. The first one or two paddings take over a timeout to fetch. */
    PADS_BEFORE_VIEW_CHANGE(30, MINBFT, PLAYING_FOR_TIME),
    /** Like {@link #PADS_BEFORE_VIEW_CHANGE}, but the padding precedes its votes. */
    PADS_BEFORE_VOTES(40, MINBFT, PLAYING_FOR_TIME),
    /** Keeps sending the BEGINs of past views. */
    REPLAYS_BEGINS(35, MINBFT, PLAYING_FOR_TIME),

    // These are in no repertoire: the feature that they attack adds them.
    FILLS_QUOTA(30, MINBFT),
    /** Sends map nodes that are altered, swapped, truncated or late, and asks for nodes that do not exist. */
    LIES_ABOUT_NODES(80),
    /** Sends false CROSS-CHECKs, also in other replicas' names. */
    LIES_IN_CROSS_CHECKS(100),
    /** Forges statements, signatures and changes of public keys. */
    FORGES_RECEIPTS(100),
    IGNORES_TIMERS(50),
    /** Withholds some requests, and forwards them much later. */
    HOLDS_REQUESTS(80),
    /** Withholds, stalls, replays and corrupts stripes. */
    RELAYS_BADLY(80),
    /** As the primary, sends proposals whole, mixes the stripes of two, or signs wrong data and sizes. */
    CODES_BADLY(65),
    /** As the current or next primary, floods a relay. */
    FLOODS_STRIPES(30);

    /** The kinds of each set act on the same messages, so a replica has at most one of them. */
    private static final List<Set<ByzantineKind>> ALTERNATIVES = List.of(
            Set.of(REJOINS, REJOINS_TO_LEAD),
            Set.of(KEEPS_ALL_STARTS, KEEPS_ANOTHER_START, KEEPS_OWN_START),
            Set.of(PADS_STREAM, LEAVES_GAP),
            Set.of(IGNORES_CLIENTS, DELAYS_REQUESTS, TRICKLES_REQUESTS),
            Set.of(PADS_BEFORE_VIEW_CHANGE, PADS_BEFORE_VOTES));

    /** What the liars of a run draw their kinds from. */
    public enum Repertoire {
        LIES,
        STRATEGIES,
        SLOWDOWNS,
        PLAYING_FOR_TIME;

        /** Draws each kind by its weight, and starts over until one of them is typical of this repertoire. */
        public List<ByzantineKind> draw(Protocol protocol, Randomness random) {
            List<ByzantineKind> kinds = new ArrayList<>();
            for (ByzantineKind kind : ByzantineKind.values()) {
                if (kind.repertoires.contains(this)
                        && kind.appliesTo(protocol)
                        && random.chance(kind.weight())
                        && ALTERNATIVES.stream()
                                .allMatch(set -> !set.contains(kind) || Collections.disjoint(set, kinds))) {
                    kinds.add(kind);
                }
            }
            return kinds.stream().anyMatch(this::isTypical) ? kinds : draw(protocol, random);
        }

        private boolean isTypical(ByzantineKind kind) {
            return this == PLAYING_FOR_TIME ? kind.isSlowdown() : kind.belongsTo(this);
        }
    }

    private final int percent;

    /** Null if it applies to all protocols. */
    private final Protocol only;

    private final List<Repertoire> repertoires;

    ByzantineKind(int percent, Repertoire... repertoires) {
        this(percent, null, repertoires);
    }

    ByzantineKind(int percent, Protocol only, Repertoire... repertoires) {
        this.percent = percent;
        this.only = only;
        this.repertoires = List.of(repertoires);
    }

    /** The probability that a liar which may have this kind draws it. */
    public double weight() {
        return percent / 100.0;
    }

    public boolean appliesTo(Protocol protocol) {
        return only == null || only == protocol;
    }

    /** Whether only the runs with slowdowns draw it. */
    public boolean isSlowdown() {
        return belongsTo(SLOWDOWNS) || belongsTo(PLAYING_FOR_TIME);
    }

    /** Whether it is a strategy: it avoids what would give the replica away, and does harm only over many windows. */
    public boolean isStrategy() {
        return belongsTo(STRATEGIES) || isSlowdown() || this == FILLS_QUOTA;
    }

    private boolean belongsTo(Repertoire repertoire) {
        return repertoires.indexOf(repertoire) == 0;
    }

    /** A behaviour of this kind, as strong as drawn. Behaviours have state: each replica gets its own. */
    public Behaviour create(Randomness random) {
        return switch (this) {
            case EQUIVOCATES -> new Equivocate(random.chance(0.5) ? 1 : 0.2);
            case VOTES_FOR_ALL -> new VoteForAll();
            case WITHHOLDS -> new Meddling.Withhold(random.pick(List.of(0.3, 0.6, 1.0)));
            case DELAYS -> new Meddling.Delay(random.skewed(1_000_000, 2_000_000_000));
            case DELAYS_ANSWERS -> new DelayAnswers(random.pick(List.of(0.0, 0.5, 1.0)), random.between(1, 4));
            case REPEATS -> new Meddling.Repeat(random.between(2, 4));
            case REPLAYS -> new Meddling.Replay();
            case MUTATES -> new Improvise(random.chance(0.5) ? 0.1 : 0.7, false);
            case CORRUPTS -> new Meddling.Corrupt(0.2);
            case FORGES -> new Meddling.Forge();
            case FLOODS_FUTURE -> new Meddling.FloodFuture();
            case REPROPOSES -> new Repropose(false, false);
            case FORGES_REQUESTS -> new Repropose(true, false);
            case SPOILS_PARTS -> new SpoilParts(random.pick(List.of(SpoilParts.Way.values())));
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
            case RELAYS_BADLY -> new StripeLies.BadRelay(random);
            case CODES_BADLY -> new StripeLies.BadCoder(random.pick(List.of(0.0, 0.05, 0.4)));
            case FLOODS_STRIPES -> new StripeLies.Flood(random.chance(0.2));
            case FORGES_RECEIPTS -> new ReceiptLies();
            case HOLDS_REQUESTS -> new HoldRequests();
            case IGNORES_TIMERS -> new Refusals.IgnoreTimers();
            case LIES_IN_CROSS_CHECKS -> new CrossCheckLies(random.pick(List.of(0.0, 0.2)));
        };
    }
}
