package dev.quorate.core.client.link;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.message.AnswerPart;
import dev.quorate.core.message.Credit;
import dev.quorate.core.message.HeldAnswer;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * The client's half of the flow control for answers (docs/internals/large-answers.md). Each replica has a {@link Credit} for large answers, and
 * offers those that exceed it. The session fetches an offered answer only while its call waits for it, and from only one replica at a
 * time. All times are in nanoseconds.
 *
 * <p>The client finishes what it has begun, then takes the earliest deadline that it can still meet. Of several offers for one
 * result, it fetches one, and switches only to a replica that would finish in less than half the time. Nobody waits for
 * a replica's second offer.
 *
 * <p>Bound: one offer from each replica for each open call.
 */
public final class Downloads {
    private static final ClientTimer TIMER = new ClientTimer(ClientTimer.Kind.DOWNLOADS, 0);

    /** A call that waits for an answer. A watch that calls share has no ticket. */
    public record Awaited(OptionalLong ticket, long sentAt, long deadline) {
        public Awaited(long ticket, long sentAt, long deadline) {
            this(OptionalLong.of(ticket), sentAt, deadline);
        }
    }

    /** Knows which calls are open. */
    public interface Awaiting {
        Optional<Awaited> awaiting(MessageType answer, RequestId call);
    }

    private record Offer(ReplicaId replica, MessageType type, RequestId call) {}

    /** The offers for open calls. They outlast their links, or a faulty replica could reconnect to restart the clocks. */
    private final Set<Offer> seen = new LinkedHashSet<>();

    private final RequestId question;
    private final Links links;
    private final CallTimes times;
    private final Awaiting calls;
    private final Map<ReplicaId, DownloadLink> byReplica = new TreeMap<>();

    /** There are only a few different credits, so each is signed once. */
    private final Map<Credit, Verified<Request>> signed = new LinkedHashMap<>();

    private boolean isTimerRunning;

    Downloads(Links links, Awaiting calls) {
        this.question = Question.CREDIT.beside(new RequestId(links.self, links.firstSession, RequestId.QUESTION));
        this.links = links;
        this.times = links.times;
        this.calls = calls;
    }

    /** The replicas of a new epoch hold no answers. */
    void startOver() {
        byReplica.clear();
        seen.clear();
        signed.clear();
    }

    private DownloadLink link(ReplicaId replica) {
        return byReplica.computeIfAbsent(replica, first -> new DownloadLink(replica, links));
    }

    /** Whether that replica's answer to a call is offered, and not complete yet. */
    public boolean isOffered(ReplicaId replica, MessageType answer, RequestId call) {
        return byReplica.containsKey(replica) && byReplica.get(replica).get(answer, call) != null;
    }

    /** Whether an answer is arriving so fast that starting over elsewhere would not help. Its sender can at most double the wait. */
    public boolean isArriving(MessageType answer, RequestId call) {
        long patience = Math.max(links.probes.patience(), times.configuredRetry());
        return byReplica.values().stream().anyMatch(link -> {
            Download download = link.get(answer, call);
            return download != null
                    && !download.isRepeat
                    && !download.inFlight.isEmpty()
                    && download.missingBytes() < download.name.bytes()
                    && link.nanosToFinish(download)
                            < Math.min(patience, download.offeredAt + 2 * patience - times.now());
        });
    }

    /** Whether parts keep arriving from a replica. */
    public boolean isDelivering(ReplicaId replica) {
        return link(replica).silence() < times.longestRetry();
    }

    // --- credits

    /** Grants the initial credit again, because the replica may have restarted and lost it. */
    public void onConnected(ReplicaId replica, List<ClientEffect> effects) {
        grant(link(replica), Credit.FIRST, effects);
    }

    void onDisconnected(ReplicaId replica) {
        byReplica.remove(replica);
    }

    /** A whole answer has arrived. Credit only saves a round trip, so a replica gets none while its answers are slow. */
    public void onAnswer(Verified<? extends ReplicaMessage> answer, RequestId call, List<ClientEffect> effects) {
        int length = answer.frame().length();
        if (!Credit.isNeeded(call, length) || !isOwn(call)) {
            return;
        }
        DownloadLink link = link(answer.message().replica());
        Credit full = new Credit(link.windowBytes());
        link.credit -= length;
        if (link.credit < Math.max(length, full.bytes() / 2)) {
            boolean isQuick = calls.awaiting(answer.message().type(), call)
                    .filter(awaited -> times.now() - awaited.sentAt() < 2 * times.configuredRetry())
                    .isPresent();
            grant(link, isQuick && link.all().isEmpty() ? full : new Credit(0), effects);
        }
    }

    private void grant(DownloadLink link, Credit credit, List<ClientEffect> effects) {
        link.credit = Math.max(credit.bytes(), Credit.FIRST.bytes());
        effects.add(new ClientEffect.Send(
                link.replica,
                signed.computeIfAbsent(credit, first -> links.seal(new Request(question, credit.encode())))));
    }

    private boolean isOwn(RequestId call) {
        return call.client().equals(question.client())
                && RequestId.sessionName(call.session()) == RequestId.sessionName(question.session());
    }

    // --- parts

    /** Returns the frame that this part completes. */
    public Optional<Bytes> receive(AnswerPart part, List<ClientEffect> effects) {
        HeldAnswer name = part.answer();
        if (!isOwn(name.call())) {
            return Optional.empty();
        }
        DownloadLink link = link(part.replica());
        Download download = link.get(name.type(), name.call());
        Optional<Bytes> whole = Optional.empty();
        if (download != null && download.name.equals(name)) {
            whole = part.isOffer() ? whole : onPart(link, download, part, effects);
        } else if (part.isOffer()) {
            calls.awaiting(name.type(), name.call())
                    .filter(awaited -> download == null
                            && name.bytes()
                                    <= HeldAnswer.maxBytes(links.config().limits()))
                    .ifPresentOrElse(
                            awaited -> add(link, new Download(name, times.now(), awaited.deadline())),
                            () -> link.release(name, effects));
        }
        proceed(link, effects);
        return whole;
    }

    private void add(DownloadLink link, Download download) {
        download.isRepeat = !seen.add(new Offer(link.replica, download.name.type(), download.name.call()));
        link.add(download);
    }

    private Optional<Bytes> onPart(DownloadLink link, Download download, AnswerPart part, List<ClientEffect> effects) {
        download.add(part).ifPresent(fetch -> {
            link.onArrived(download, fetch);
            links.probes.onDelivered(link.replica, times.now() - download.offeredAt);
        });
        if (download.missingBytes() == 0 || part.content().isEmpty()) {
            link.remove(download, effects);
        }
        return download.missingBytes() == 0 ? Optional.of(download.frame()) : Optional.empty();
    }

    private void proceed(DownloadLink link, List<ClientEffect> effects) {
        if (!link.isMeasured()) {
            // Under overload, trying each link without a slot would only take bandwidth from other transfers.
            link.isSlow = byReplica.values().stream()
                            .filter(other -> other.isMeasured() && other.isSlow)
                            .count()
                    > links.config().f();
        }
        link.fill(download -> isAwaited(download) && !isBetterElsewhere(link, download), effects);
        if (!isTimerRunning && !link.all().isEmpty()) {
            isTimerRunning = true;
            effects.add(new ClientEffect.StartTimer(TIMER, Duration.ofNanos(times.pollInterval())));
        }
    }

    private boolean isAwaited(Download download) {
        return calls.awaiting(download.name.type(), download.name.call()).isPresent();
    }

    /**
     * Whether another replica's copy is preferred. The copy that is further along continues, unless the other would
     * finish in half its time. Watch reports are exempt, because a watch needs several.
     */
    private boolean isBetterElsewhere(DownloadLink link, Download download) {
        if (download.name.type() == MessageType.WATCH_REPLY) {
            return false;
        }
        for (DownloadLink other : byReplica.values()) {
            Download rival = other.get(download.name.type(), download.name.call());
            if (other != link && rival != null && !rival.isRepeat && !rival.inFlight.isEmpty()) {
                double handicap = rival.missingBytes() <= download.missingBytes() ? 2 : 0.5;
                if (other.nanosToFinish(rival) <= handicap * link.nanosToFinish(download)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether a download is still waiting for a slot that it would waste, because a better copy is arriving. */
    private boolean isSurplus(DownloadLink link, Download download) {
        return download.awaitsSlot()
                && download.missingBytes() == download.name.bytes()
                && isBetterElsewhere(link, download)
                && isArriving(download.name.type(), download.name.call());
    }

    public void onTimer(List<ClientEffect> effects) {
        isTimerRunning = false;
        seen.removeIf(offer -> calls.awaiting(offer.type(), offer.call()).isEmpty());
        for (DownloadLink link : byReplica.values()) {
            for (Download download : List.copyOf(link.all())) {
                if (isAwaited(download) && !isSurplus(link, download)) {
                    link.repeatLost(download, effects);
                } else {
                    link.remove(download, effects);
                }
            }
            proceed(link, effects);
        }
    }
}
