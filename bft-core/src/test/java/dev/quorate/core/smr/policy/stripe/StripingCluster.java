package dev.quorate.core.smr.policy.stripe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.minbft.MinBftRules;
import dev.quorate.core.pbft.PbftRules;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;

/** Makes the proposals and stripes of a cluster that stripes from {@value #STRIPE_BYTES} bytes on. */
final class StripingCluster {
    static final int STRIPE_BYTES = 1000;

    final ClusterConfig config;
    final MessageValidator validator;
    private final ConfigAndKeys keys;

    StripingCluster(Protocol protocol, int n) {
        Limits limits = Limits.defaults()
                .with(Limit.MAX_OPERATION_BYTES, 4096)
                .with(Limit.MAX_BATCH_BYTES, 4096)
                .with(Limit.MAX_BATCH_REQUESTS, 8);
        keys = ConfigAndKeys.of(protocol, n, 1, limits).striping(STRIPE_BYTES);
        config = keys.config();
        validator = new MessageValidator(
                config,
                protocol == Protocol.PBFT ? new PbftRules(config) : new MinBftRules(config),
                TestUsigs.VERIFIER);
    }

    Verified<ReplicaMessage> proposal(long view, long position, int operationBytes) {
        Request request = new Request(new RequestId(new ClientId(0), 1, 1), Bytes.wrap(new byte[operationBytes]));
        Batch batch = Batches.of(List.of(keys.clientSealer(0).seal(request)), 1, Bytes.EMPTY, Bytes.EMPTY);
        SequenceNumber at = new SequenceNumber(position);
        return seal(
                config.protocol() == Protocol.PBFT
                        ? new PrePrepare(primary(view), new View(view), at, batch.digest(), Optional.of(batch))
                        : new MinPrepare(primary(view), new View(view), at, batch.digest(), 0, Optional.of(batch)));
    }

    List<Verified<Stripe>> stripesOf(Verified<? extends ReplicaMessage> message) {
        return new Striper(
                        config, keys.replicaSealer(message.message().replica().value()))
                .stripesOf(message);
    }

    /** A valid stripe of any content, as a faulty primary can make it. */
    Verified<Stripe> stripe(long view, long position, int index, Bytes content) {
        Bytes data =
                ReedSolomon.encode(content, Stripe.needed(config), index + 1).get(index);
        return seal(
                new Stripe(primary(view), new View(view), new SequenceNumber(position), content.length(), index, data));
    }

    /** The stripe as it arrives from its relay. */
    Verified<Stripe> relayed(Verified<Stripe> stripe) {
        Validation validation = validator.validate(
                stripe.frame(), new Peer.OfReplica(stripe.message().relay(config.n())));
        assertThat(validation).isInstanceOf(Validation.Accepted.class);
        return ((Validation.Accepted) validation).message().as(Stripe.class);
    }

    <M extends ReplicaMessage> Verified<M> seal(M message) {
        return keys.replicaSealer(message.replica().value()).seal(message);
    }

    private ReplicaId primary(long view) {
        return new View(view).primary(config.n());
    }
}
