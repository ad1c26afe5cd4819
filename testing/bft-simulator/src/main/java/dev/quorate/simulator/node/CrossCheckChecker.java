package dev.quorate.simulator.node;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Trouble;
import dev.quorate.core.driver.Rounds;
import dev.quorate.core.message.CrossCheck;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.service.CallLog;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Situation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/** Checks {@code cross-checks} at one correct replica, in one epoch. */
public final class CrossCheckChecker {
    private final World world;
    private final SimReplica replica;
    private final ReplicaCore core;
    private final int f;

    /** What the replica declares in its greeting: pairs of checksums. */
    private final List<Integer> own;

    /** The peers over whose channels the last CROSS-CHECK came with another text for one of these names. */
    private final Set<ReplicaId> mismatched = new TreeSet<>();

    public CrossCheckChecker(World world, SimReplica replica, Rounds rounds) {
        this.world = world;
        this.replica = replica;
        this.core = rounds.epoch().core();
        this.f = rounds.epoch().membership().config().f();
        this.own = rounds.greeting()
                .map(frame -> (Validation.Accepted) core.validator().validate(frame, new Peer.OfReplica(core.id())))
                .map(accepted -> ((CrossCheck) accepted.message().message()).declarations())
                .orElse(List.of());
    }

    /** The driver has taken a message from the channel of a peer. */
    public void onHandled(ReplicaId peer, Message message, boolean reachedProtocol) {
        if (message instanceof CrossCheck check) {
            var _ = contradicts(check.declarations()) ? mismatched.add(peer) : mismatched.remove(peer);
            world.judged(Invariant.CROSS_CHECKS);
            judgeTrouble(check);
        } else if (mismatched.contains(peer) && message instanceof Handover) {
            world.coverage().count("replica gets a HANDOVER from a peer with other declarations");
            if (!reachedProtocol) {
                violated("ignores the HANDOVER of " + peer);
            }
        } else if (mismatched.contains(peer)) {
            replica.reached(Situation.MISMATCHED_PEER_IGNORED);
            if (reachedProtocol) {
                violated("listens to " + peer + ", which has other declarations");
            }
        } else if (!reachedProtocol) {
            violated("ignores " + peer + ", which has declared nothing else");
        }
    }

    private boolean contradicts(List<Integer> theirs) {
        for (int i = 0; i < own.size(); i += 2) {
            for (int j = 0; j < theirs.size(); j += 2) {
                if (own.get(i).equals(theirs.get(j)) && !own.get(i + 1).equals(theirs.get(j + 1))) {
                    return true;
                }
            }
        }
        return hasExtraMember(own, theirs) && hasExtraMember(theirs, own);
    }

    private static boolean hasExtraMember(List<Integer> one, List<Integer> other) {
        CRC32C member = new CRC32C();
        member.update(CrossCheck.MEMBER.getBytes(StandardCharsets.UTF_8));
        return IntStream.range(0, one.size() / 2)
                .anyMatch(i -> one.get(2 * i + 1) == (int) member.getValue() && !other.contains(one.get(2 * i)));
    }

    private void judgeTrouble(CrossCheck last) {
        Optional<Trouble.Kind> reported =
                replica.reportedStatus().flatMap(ReplicaStatus::trouble).map(Trouble::kind);
        boolean namesDeclarations = reported.equals(Optional.of(Trouble.Kind.DECLARATIONS_DIFFER));
        if (namesDeclarations != (mismatched.size() > f)) {
            violated("reports " + reported + ", and these peers have other declarations: " + mismatched);
        } else if (namesDeclarations) {
            replica.reached(Situation.DECLARATIONS_NAMED);
        } else if (reported.equals(Optional.of(Trouble.Kind.SPLIT))) {
            replica.reached(Situation.SPLIT_NAMED);
            if (replica.health().isSound()) {
                violated("reports divergence without a quorum, but no fault has touched its service");
            }
        } else if (replica.health().isSound() && hasOtherResults(last)) {
            replica.reached(Situation.FALSE_CHECKSUMS);
        }
    }

    private boolean hasOtherResults(CrossCheck theirs) {
        Map<SequenceNumber, CallLog.Entry> batches = core.service().calls().after(SequenceNumber.ZERO);
        return IntStream.range(0, theirs.batches().size()).anyMatch(i -> {
            CallLog.Entry batch = batches.get(theirs.first().plus(i));
            return batch != null && batch.checksum() != theirs.batches().get(i);
        });
    }

    private void violated(String what) {
        world.violated(Invariant.CROSS_CHECKS.violated(replica.id() + " " + what));
    }
}
