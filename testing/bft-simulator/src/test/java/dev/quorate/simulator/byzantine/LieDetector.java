package dev.quorate.simulator.byzantine;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.node.CoreFactory;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Listens to all that replicas of MinBFT take for valid in one run, and notices what no correct one says. */
final class LieDetector implements CoreFactory {
    enum Lie {
        PROPOSES_TWICE,
        VOTES_TWICE,
        VOTES_AFTER_LEAVING,
        GOES_BACK,
        BEGINS_A_VIEW_TWICE,
        ACCEPTS_TWO_BEGINNINGS,
        NAMES_DIFFERENT_STARTS,
        HAS_STREAMS_KEPT_FOR_EVER,
        CLAIMS_TO_BE_FAR_AHEAD,
        VOTES_THOUGH_IT_HAS_FORGOTTEN
    }

    private static final long FAR = 1L << 40;

    private final Set<Lie> told = EnumSet.noneOf(Lie.class);
    private final Map<List<Object>, Object> said = new HashMap<>();
    /** Of each replica in each epoch: where in its stream it left for the highest view. */
    private final Map<List<Object>, Verified<MinViewChange>> left = new HashMap<>();

    Set<Lie> told() {
        return told;
    }

    @Override
    public ReplicaCore replica(ClusterConfig config, Identity identity, ReplicatedService service, ReplicaUsig usig) {
        ReplicaCore core = CoreFactory.super.replica(config, identity, service, usig);
        ReplicaProtocol protocol = core.protocol();
        ReplicaProtocol listening = new ReplicaProtocol() {
            @Override
            public List<Effect> handle(Event event) {
                if (event instanceof Event.Received received
                        && received.message().message() instanceof ReplicaMessage) {
                    listen(received.message().as(ReplicaMessage.class));
                }
                return protocol.handle(event);
            }

            @Override
            public ProtocolStatus status() {
                return protocol.status();
            }
        };
        return new ReplicaCore(core.id(), core.validator(), listening, core.service(), core.sealer());
    }

    private void listen(Verified<ReplicaMessage> heard) {
        ReplicaMessage message = heard.message();
        List<Object> speaker = List.of(message.replica(), heard.envelope().membershipEpoch());
        if (message instanceof MinPrepare p) {
            once(Lie.PROPOSES_TWICE, speaker, List.of(p.view(), p.sequenceNumber()), p.digest());
            vote(speaker, p.view(), heard);
        } else if (message instanceof MinCommit c) {
            MinPrepare p = c.prepare();
            once(Lie.VOTES_TWICE, speaker, List.of(p.view(), p.sequenceNumber()), c.prepareUi());
            vote(speaker, p.view(), heard);
        } else if (message instanceof MinViewChange v) {
            leave(speaker, v.view(), heard.as(MinViewChange.class));
        } else if (message instanceof MinNewView v) {
            once(Lie.BEGINS_A_VIEW_TWICE, speaker, v.view(), heard.ui());
        } else if (message instanceof MinAccept a) {
            once(Lie.ACCEPTS_TWO_BEGINNINGS, speaker, a.view(), a.beginning());
        } else if (message instanceof Checkpoint c && !c.streams().isEmpty()) {
            once(Lie.NAMES_DIFFERENT_STARTS, speaker, c.sequenceNumber(), c.streams());
            note(Lie.HAS_STREAMS_KEPT_FOR_EVER, c.streams().stream().allMatch(StreamPosition.FIRST::equals));
        } else if (message instanceof MinStatus s) {
            note(Lie.CLAIMS_TO_BE_FAR_AHEAD, s.handled().stream().anyMatch(counter -> counter > FAR));
        } else if (message instanceof Rejoin) {
            said.put(List.of(Lie.VOTES_THOUGH_IT_HAS_FORGOTTEN, speaker), message);
        }
    }

    private void once(Lie lie, List<Object> speaker, Object topic, Object what) {
        Object before = said.putIfAbsent(List.of(lie, speaker, topic), what);
        note(lie, before != null && !before.equals(what));
    }

    private void vote(List<Object> speaker, View view, Verified<ReplicaMessage> vote) {
        Verified<MinViewChange> leaving = left.get(speaker);
        note(
                Lie.VOTES_AFTER_LEAVING,
                leaving != null
                        && leaving.message().view().compareTo(view) > 0
                        && vote.ui().place() > leaving.ui().place());
        note(Lie.VOTES_THOUGH_IT_HAS_FORGOTTEN, said.containsKey(List.of(Lie.VOTES_THOUGH_IT_HAS_FORGOTTEN, speaker)));
    }

    private void leave(List<Object> speaker, View view, Verified<MinViewChange> now) {
        Verified<MinViewChange> before = left.get(speaker);
        boolean isHigher = before == null || view.compareTo(before.message().view()) > 0;
        note(Lie.GOES_BACK, !isHigher && now.ui().place() > before.ui().place());
        if (isHigher) {
            left.put(speaker, now);
        }
    }

    private void note(Lie lie, boolean isTold) {
        if (isTold) {
            told.add(lie);
        }
    }
}
