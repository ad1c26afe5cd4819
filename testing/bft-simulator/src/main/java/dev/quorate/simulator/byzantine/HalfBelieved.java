package dev.quorate.simulator.byzantine;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Identity;
import dev.quorate.core.message.Request;
import dev.quorate.core.wire.Authenticators;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.Signer;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.kernel.SeededSecureRandom;
import dev.quorate.simulator.node.Members;
import java.util.List;

/** Makes requests of a faulty client with a wrong signature, and with right {@linkplain Authenticators tags} for some replicas. */
public final class HalfBelieved {
    private final ClusterConfig config;
    private final ClientId client;
    private final Identity identity;
    private final Signer stranger;
    private final PublicKey nobody;

    /** Of that client of {@code members}. */
    public HalfBelieved(Members members, ClientId client, Seed seed) {
        this.config = members.config();
        this.client = client;
        this.identity = members.clients().get(client.value());
        SignatureScheme scheme = SignatureScheme.named(config.signatureScheme());
        try {
            this.stranger =
                    scheme.signer(scheme.generate(new SeededSecureRandom(seed.stream("stranger", client.value()))));
        } catch (InvalidKeyException e) {
            throw new IllegalStateException("the scheme made this key itself", e);
        }
        this.nobody = stranger.publicKey();
    }

    /** The request, which each replica believes with a chance of one half. */
    public Verified<Request> seal(Request request, Randomness random) {
        return seal(request, random.some(config.replicas(), 0.5));
    }

    /** The request, which these replicas believe. */
    public Verified<Request> seal(Request request, List<ReplicaInfo> believing) {
        List<PublicKey> keys = config.replicas().stream()
                .map(replica -> believing.contains(replica) ? replica.key() : nobody)
                .toList();
        Authenticators tags = Authenticators.of(config, keys, identity);
        return Sealer.ofClient(config, client, stranger, tags).seal(request);
    }
}
