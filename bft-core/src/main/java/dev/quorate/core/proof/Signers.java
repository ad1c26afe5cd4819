package dev.quorate.core.proof;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Protocol;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import java.util.List;
import java.util.Optional;

/**
 * All that a receipt needs of a configuration.
 *
 * @param replicas in the order of their ids
 * @param signExcerpts whether they follow the rules that make an {@link Excerpt} safe
 */
public record Signers(Protocol protocol, List<Member> replicas, boolean signExcerpts) {
    /** A replica's number and key. */
    public record Member(int number, PublicKey key) {
        boolean hasSigned(byte[] signed, Bytes signature) {
            try {
                return SignatureScheme.named(key.scheme()).verifier(key).verify(signed, signature.unsafeArray());
            } catch (InvalidKeyException e) {
                return false;
            }
        }
    }

    public static Signers of(ClusterConfig config) {
        return new Signers(
                config.protocol(),
                config.replicas().stream()
                        .map(replica -> new Member(replica.number(), replica.key()))
                        .toList(),
                config.versions().has(Versions.Feature.EXCERPTS));
    }

    public Optional<Member> numbered(int number) {
        return replicas.stream().filter(replica -> replica.number() == number).findFirst();
    }

    boolean acceptSameSignatures(Signers other) {
        return protocol == other.protocol && replicas.equals(other.replicas);
    }

    /** How many of these replicas have one of the keys. */
    public long countIn(List<PublicKey> keys) {
        return replicas.stream().map(Member::key).filter(keys::contains).count();
    }

    public int quorum() {
        return protocol.quorum(replicas.size());
    }

    public int f() {
        return protocol.maxFaulty(replicas.size());
    }
}
