package dev.quorate.simulator.byzantine.grammar;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Request;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The simple parts of messages: names, views, positions, digests and signatures. */
final class Parts {
    /** The digest of nothing that exists. */
    static final Digest INVENTED = Digest.sha256(new byte[] {'?'});

    final Choices choices;
    final Scope scope;
    final ClusterConfig config;
    final ReplicaId self;
    final QuorumSystem quorums;
    private final Forger forger;
    private final Knowledge knowledge;

    Parts(Forger forger, Knowledge knowledge, Scope scope, Choices choices) {
        this.forger = forger;
        this.knowledge = knowledge;
        this.scope = scope;
        this.choices = choices;
        this.config = forger.config();
        this.self = forger.self();
        this.quorums = QuorumSystem.of(config.protocol(), config.n());
    }

    // --- what is known

    /** The known messages of a type from this epoch. */
    <M extends Message> List<Verified<M>> known(MessageType type, Class<M> kind) {
        return known(type, kind, true);
    }

    /** The known messages of a type from other epochs. */
    <M extends Message> List<Verified<M>> old(MessageType type, Class<M> kind) {
        return known(type, kind, false);
    }

    private <M extends Message> List<Verified<M>> known(MessageType type, Class<M> kind, boolean ofThisEpoch) {
        List<Verified<M>> found = new ArrayList<>();
        for (Verified<? extends Message> message : knowledge.of(type)) {
            if ((message.envelope().membershipEpoch() == config.epoch().code()) == ofThisEpoch) {
                found.add(message.as(kind));
            }
        }
        return found;
    }

    <M extends Message> Stream<M> said(MessageType type, Class<M> kind) {
        return known(type, kind).stream().map(Verified::message);
    }

    // --- values

    /** {@code plain}, or as a departure one of the others. */
    <T> T usually(T plain, String how, List<T> others) {
        return !others.isEmpty() && choices.departs(how) ? choices.pick(others) : plain;
    }

    List<ReplicaId> replicas() {
        return config.replicas().stream().map(ClusterConfig.ReplicaInfo::id).toList();
    }

    List<ReplicaId> others() {
        return replicas().stream().filter(id -> !id.equals(self)).toList();
    }

    ReplicaId primary(View view) {
        return view.primary(config.n());
    }

    /** The name under which a message is sent. */
    ReplicaId sender() {
        return usually(self, "in another replica's name", others());
    }

    View view() {
        if (!choices.departs("for another view")) {
            return scope.view();
        }
        long now = scope.view().number();
        long ownNext = now + 1 + Math.floorMod(self.value() - now - 1, config.n());
        return new View(choices.pick(distinctFrom(now, now - 1, now + 1, ownNext, Long.MAX_VALUE / 2)));
    }

    SequenceNumber position() {
        if (!choices.departs("for another position")) {
            return choices.pick(scope.positions());
        }
        long first = scope.positions().get(0).value();
        long last = scope.last().value();
        long beyondWindow = first + config.limits().get(Limit.WINDOW);
        return new SequenceNumber(choices.pick(distinctFrom(first, first - 1, last + 1, beyondWindow, (1L << 62) - 1)));
    }

    private static List<Long> distinctFrom(long plain, long... others) {
        return LongStream.of(others)
                .filter(other -> other >= 0 && other != plain)
                .distinct()
                .boxed()
                .toList();
    }

    // --- signatures

    /** With the liar's own key if the message is in its name, and otherwise forged. */
    <M extends ReplicaMessage> Verified<M> seal(M message) {
        return (message.replica().equals(self)
                        ? forger.sealer()
                        : forger.sealerAs(message.replica().value()))
                .seal(message);
    }

    Verified<Request> forge(Request request) {
        return forger.sealerAs(request.client().value()).seal(request);
    }
}
