package dev.quorate.simulator.byzantine;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.Signer;
import dev.quorate.simulator.byzantine.grammar.Forger;
import dev.quorate.simulator.crypto.SimulatedUsigs;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.observation.Places;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** What a faulty replica has at hand: its own key, what it and its accomplices have seen, and randomness. */
public final class Adversary implements Forger {
    private final ClusterConfig config;
    private final ReplicaId self;
    private final Identity identity;
    private final Sealer sealer;
    private final SimulatedUsigs usigs;
    private final List<Usig> former;
    private final Loot loot;
    private final Randomness random;
    /** Looked up only, never iterated over. */
    private final Map<Integer, Sealer> forgers = new HashMap<>();

    private final List<Peer> others = new ArrayList<>();
    /** One for each of the former USIGs that it has had use for. */
    private final List<Adversary> before = new ArrayList<>();

    /** What it has put into its stream, and its own protocol has not read yet. */
    private final List<Verified<? extends Message>> unheard = new ArrayList<>();

    private Supplier<Optional<ProtocolStatus>> status = Optional::empty;
    private LongSupplier clock = () -> 0;

    /** Of the replica {@code self}, with the USIGs that it has among {@code usigs}. */
    public Adversary(
            ClusterConfig config,
            ReplicaId self,
            Identity identity,
            SimulatedUsigs usigs,
            Loot loot,
            Randomness random) {
        this(config, self, identity, usigs, usigs.of(self), usigs.formerOf(self), loot, random);
    }

    private Adversary(
            ClusterConfig config,
            ReplicaId self,
            Identity identity,
            SimulatedUsigs usigs,
            Usig usig,
            List<Usig> former,
            Loot loot,
            Randomness random) {
        this.config = config;
        this.self = self;
        this.usigs = usigs;
        this.former = former;
        this.loot = loot;
        this.random = random;
        this.identity = identity;
        this.sealer = sealer(config, self.value(), identity, usig);
        new Places(config)
                .all().stream()
                        .filter(machine -> !machine.equals(new Peer.OfReplica(self)))
                        .forEach(others::add);
    }

    @Override
    public ClusterConfig config() {
        return config;
    }

    @Override
    public ReplicaId self() {
        return self;
    }

    /** From now on it sees where its own protocol stands, and the virtual time. */
    void watch(Supplier<Optional<ProtocolStatus>> ownStatus, LongSupplier nanos) {
        status = ownStatus;
        clock = nanos;
    }

    /** Where its own protocol stands; empty while that is down, or in another epoch. */
    Optional<ProtocolStatus> status() {
        return status.get();
    }

    /** Whether it is the primary of the view that it is in. */
    boolean isPrimary() {
        return status().filter(own -> own.primary().equals(self)).isPresent();
    }

    long nowNanos() {
        return clock.getAsLong();
    }

    public Loot loot() {
        return loot;
    }

    public Randomness random() {
        return random;
    }

    /** This adversary with a USIG that it had before it rejoined; empty if it never did. */
    Optional<Adversary> before() {
        while (before.size() < former.size()) {
            before.add(
                    new Adversary(config, self, identity, usigs, former.get(before.size()), List.of(), loot, random));
        }
        return before.isEmpty() ? Optional.empty() : Optional.of(random.pick(before));
    }

    /** Whether a message has a UI of this replica. */
    boolean hasCertified(Verified<? extends Message> message) {
        return message.message().type().proof() == MessageType.Proof.UI
                && ((ReplicaMessage) message.message()).replica().equals(self);
    }

    /** Seals a message behind its protocol's back. If that takes a UI, the protocol gets to read it, or its stream would have a gap. */
    Verified<Message> insert(Message message) {
        Verified<Message> sealed = sealer.seal(message);
        if (hasCertified(sealed)) {
            unheard.add(sealed);
        }
        return sealed;
    }

    /** What was {@linkplain #insert inserted} since the last call. */
    List<Verified<? extends Message>> takeUnheard() {
        List<Verified<? extends Message>> all = new ArrayList<>(unheard);
        unheard.clear();
        return all;
    }

    /** The next generation of its USIG; empty in PBFT. */
    Optional<UsigIdentity> nextUsig() {
        return usigIn(config)
                .map(now -> new UsigIdentity(now.provider(), now.epoch() + 1, now.key(), now.attestation()));
    }

    /** Begins the generation of its USIG that the next configuration names, unless that has begun. */
    void renewUsigFor(ClusterConfig next) {
        usigIn(next)
                .filter(named -> named.epoch() > usigs.of(self).identity().epoch())
                .ifPresent(named -> usigs.renew(self, named.epoch()));
    }

    private Optional<UsigIdentity> usigIn(ClusterConfig some) {
        return new Places(some)
                .memberAt(new Peer.OfReplica(self))
                .flatMap(member -> some.usig().map(all -> all.identity(((Peer.OfReplica) member).id())));
    }

    /** All other replicas. */
    public List<Peer> others() {
        return others;
    }

    /** Addresses a message to each of the {@link #others}. */
    List<Outgoing> toOthers(Verified<? extends Message> message) {
        return others().stream().map(peer -> Outgoing.of(peer, message)).toList();
    }

    <M extends Message> Verified<M> seal(M message) {
        return sealer.seal(message);
    }

    /** Another batch at the place of a proposal. */
    Verified<PrePrepare> proposeInstead(PrePrepare proposal, Batch batch) {
        return sealer.seal(
                new PrePrepare(self, proposal.view(), proposal.sequenceNumber(), batch.digest(), Optional.of(batch)));
    }

    /** Seals what the replica says in its own name. */
    @Override
    public Sealer sealer() {
        return sealer;
    }

    /** Seals in somebody else's name, with the wrong key: a forgery. */
    @Override
    public Sealer sealerAs(int sender) {
        return forgers.computeIfAbsent(sender, s -> sealer(config, s, identity, SimulatedUsigs.forged(s)));
    }

    /** Seals in the name of {@code sender} with the key of {@code identity}, which need not be the sender's. */
    public static Sealer sealer(ClusterConfig config, int sender, Identity identity, Usig usig) {
        return new Sealer(config, sender, signer(config, identity), Optional.of(usig));
    }

    /** Signs with the key of {@code identity}. */
    public static Signer signer(ClusterConfig config, Identity identity) {
        try {
            return SignatureScheme.named(config.signatureScheme()).signer(identity.key());
        } catch (InvalidKeyException e) {
            throw new IllegalArgumentException("not a key of the cluster's signature scheme", e);
        }
    }
}
