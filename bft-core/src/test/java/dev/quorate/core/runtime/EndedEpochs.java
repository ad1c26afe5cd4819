package dev.quorate.core.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.TreeMap;

/** A cluster whose epochs end one after the other. */
final class EndedEpochs {
    private static final long LENGTH = 64;

    private ConfigAndKeys now;

    EndedEpochs(ConfigAndKeys first) {
        now = first;
    }

    /** The one in which the cluster is. */
    ConfigAndKeys now() {
        return now;
    }

    /** The epoch ends, since a replica has forgotten what it said. */
    Verified<Handover> renew() {
        return endWith(Renewal.of(now.config()).encode());
    }

    /** The epoch ends with a change: the pipeline gets another depth. */
    Verified<Handover> change(int depth) {
        ClusterConfig next = ClusterChange.of(now.config())
                .limit(Limit.PIPELINE_DEPTH, depth)
                .next();
        return endWith(Bytes.wrap(next.toYaml().getBytes(UTF_8)));
    }

    /** @param hasLostStore whether the replica still cannot take part */
    static Effect.EndEpoch end(Verified<Handover> how, List<Verified<? extends Message>> past, boolean hasLostStore) {
        return new Effect.EndEpoch(how, new Event.Recovered(new TreeMap<>(), past, hasLostStore, !hasLostStore));
    }

    Verified<Handover> endWith(Bytes configuration) {
        SequenceNumber at = now.config().epoch().begin().plus(LENGTH);
        Checkpoint last = new Checkpoint(new ReplicaId(0), at, Digest.sha256(configuration))
                .endingWith(Digest.sha256(configuration));
        Verified<Handover> handover = now.replicaSealer(0)
                .seal(new Handover(
                        new ReplicaId(0),
                        new StableCertificate(List.of(new Signed<>(last, Bytes.EMPTY))),
                        configuration));
        now = now.in(Handovers.next(now.config(), handover.message()));
        return handover;
    }

    /** Something that a replica says in the present epoch. */
    Bytes word() {
        return now.replicaSealer(2)
                .seal(new ReqViewChange(new ReplicaId(2), View.ZERO))
                .frame();
    }
}
