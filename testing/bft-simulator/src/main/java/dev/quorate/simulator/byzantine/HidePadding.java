package dev.quorate.simulator.byzantine;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.observation.Places;
import dev.quorate.simulator.observation.Tenures;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * MinBFT: pads its stream once in each view, and shows that and all that follows to one replica only for a while. The others need longer than a
 * view timeout to fetch the stream. It helps no other primary to begin a view.
 */
public final class HidePadding implements Behaviour {
    /** What follows the padding. */
    public enum Before {
        /** Its VIEW-CHANGE, shortly before a tenure ends or when anybody asks for a view. The next primary gets that before any other one. */
        VIEW_CHANGE,
        /** Its votes. If they are proposals, it then gives up its view. */
        VOTES
    }

    /** A replica fetches up to 512 messages in a status interval. */
    private static final int MESSAGES_PER_TICK = 650;

    /** Just too few for a new primary to take the stream for a long one. */
    private static final int FEW_MESSAGES = 300;

    /** Of a view timeout with the default limits. Outlasting a longer one costs a run too much. */
    private static final int MOST_TICKS = 10;

    /** It leaves so many timeouts before a tenure ends. */
    private static final double TIMEOUTS_AHEAD = 0.5;

    private static final double TIMEOUTS_TO_HIDE = 2;

    private final Before before;
    private int longOnesLeft;

    /** Of the epoch that the fields below belong to; null at first. */
    private Adversary current;

    private Optional<Message> padding = Optional.empty();
    /** The replica that alone gets its stream; empty while all do. */
    private Optional<Peer> confidant = Optional.empty();
    /** The view that it has padded for last, and when. */
    private long paddedFor;

    private long paddedNanos;

    /** Its view, and since when it has been there. */
    private View seen = View.ZERO;

    private long seenNanos;

    /** @param longOnes how often the padding is that long. Later ones are short, and cost a run little */
    public HidePadding(Before before, int longOnes) {
        this.longOnesLeft = longOnes;
        this.before = before;
    }

    @Override
    public List<Outgoing> send(Outgoing original, Adversary adversary) {
        if (!adversary.equals(current)) {
            current = adversary;
            padding = Optional.empty();
            confidant = Optional.empty();
            paddedFor = -1;
        }
        Optional<Message> own =
                original.message().filter(adversary::hasCertified).map(Verified::message);
        padding = own.flatMap(PadStream::paddingAfter).or(() -> padding);
        boolean leads = own.filter(MinNewView.class::isInstance).isPresent() && adversary.isPrimary();
        if (leads || havePassed(TIMEOUTS_TO_HIDE, paddedNanos)) {
            confidant = Optional.empty();
        }
        boolean helps = original.as(MinAccept.class).isPresent()
                || original.as(MinBegin.class).isPresent();
        boolean isHidden = (own.isPresent() || original.as(MinStatus.class).isPresent())
                && !confidant.orElse(original.to()).equals(original.to());
        return isHidden || (helps && !adversary.isPrimary()) ? List.of() : List.of(original);
    }

    @Override
    public List<Outgoing> received(Verified<? extends Message> message, Adversary adversary) {
        if (!isReady(adversary)) {
            return List.of();
        }
        View view = adversary.status().orElseThrow().view();
        if (!view.equals(seen)) {
            seen = view;
            seenNanos = adversary.nowNanos();
        }
        if (before == Before.VOTES) {
            boolean votes = adversary.isPrimary()
                    ? message.message() instanceof Request
                    : message.message() instanceof MinPrepare;
            return votes && view.number() > paddedFor
                    ? pad(view, adversary.random().pick(adversary.others()))
                    : List.of();
        }
        return message.message() instanceof ReqViewChange wish && wish.view().compareTo(view) > 0
                ? leaveFor(wish.view())
                : List.of();
    }

    private List<Outgoing> leaveFor(View view) {
        Peer primary =
                new Places(current.config()).of(view.primary(current.config().n()));
        if (view.number() <= paddedFor || !current.others().contains(primary)) {
            return List.of();
        }
        List<Outgoing> all = pad(view, primary);
        all.add(Outgoing.of(primary, current.insert(new MinViewChange(current.self(), view))));
        return all;
    }

    private List<Outgoing> pad(View view, Peer to) {
        paddedFor = view.number();
        paddedNanos = current.nowNanos();
        confidant = Optional.of(to);
        Limits limits = current.config().limits();
        int ticks = limits.get(Limit.VIEW_TIMEOUT) / limits.get(Limit.STATUS_INTERVAL);
        int messages = longOnesLeft-- > 0 ? MESSAGES_PER_TICK * Math.min(ticks, MOST_TICKS) : FEW_MESSAGES;
        List<Outgoing> all = new ArrayList<>();
        for (int i = 0; i < messages; i++) {
            all.add(Outgoing.of(to, current.insert(padding.orElseThrow())));
        }
        return all;
    }

    @Override
    public List<Outgoing> idle(Adversary adversary) {
        if (!isReady(adversary)) {
            return List.of();
        }
        View view = adversary.status().orElseThrow().view();
        if (before == Before.VOTES) {
            boolean resigns = adversary.isPrimary() && view.number() == paddedFor;
            return resigns
                    ? adversary.toOthers(adversary.seal(new ReqViewChange(adversary.self(), view.next())))
                    : List.of();
        }
        int tenure = view.number() < adversary.config().f() ? Tenures.SHORT_TIMEOUTS : Tenures.LONG_TIMEOUTS;
        return havePassed(tenure - TIMEOUTS_AHEAD, seenNanos) ? leaveFor(view.next()) : List.of();
    }

    private boolean isReady(Adversary adversary) {
        return adversary.equals(current)
                && padding.isPresent()
                && adversary.status().isPresent();
    }

    private boolean havePassed(double timeouts, long sinceNanos) {
        return current.nowNanos() - sinceNanos
                > timeouts
                        * current.config().limits().period(Limit.VIEW_TIMEOUT).toNanos();
    }
}
