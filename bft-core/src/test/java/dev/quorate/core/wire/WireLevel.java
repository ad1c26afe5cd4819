package dev.quorate.core.wire;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Versions;
import dev.quorate.core.message.ClientMessage;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.crypto.Bytes;

/** Seals and validates messages as the cluster of {@link WireFixture} does at one feature level. */
record WireLevel(ConfigAndKeys cluster, ConfigAndKeys renewed) {
    static final WireLevel FIRST = at(Versions.FIRST);
    static final WireLevel NEWEST = at(Versions.newest(0));

    private static WireLevel at(Versions versions) {
        return new WireLevel(WireFixture.CLUSTER.at(versions), WireFixture.RENEWED.at(versions));
    }

    <M extends Message> Verified<M> seal(M message) {
        ConfigAndKeys keys = message instanceof MinPast ? renewed : cluster;
        return message instanceof ClientMessage said
                ? keys.clientSealer(said.client().value()).seal(message)
                : keys.replicaSealer(((ReplicaMessage) message).replica().value())
                        .seal(message);
    }

    /** Validates a frame in the epoch that it names. At the newest level, stripes are switched on for a stripe. */
    Validation validate(Bytes frame, Peer from) {
        boolean isLater = Envelope.unverified(frame)
                .filter(envelope ->
                        envelope.membershipEpoch() == renewed.config().epoch().code())
                .isPresent();
        boolean isStripe = equals(NEWEST) && MessageCodec.seemsOfType(frame, MessageType.STRIPE);
        ClusterConfig first = isStripe ? WireFixture.STRIPING : cluster.config();
        return WireFixture.validator(isLater ? renewed.config() : first).validate(frame, from);
    }

    @Override
    public String toString() {
        return "level " + cluster.config().versions().level();
    }
}
