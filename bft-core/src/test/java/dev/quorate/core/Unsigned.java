package dev.quorate.core;

import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Messages and certificates without signatures, for tests of rules that do not look at them. */
public final class Unsigned {
    public static final Digest ROOT = Digest.sha256(new byte[] {1});
    public static final Digest OTHER = Digest.sha256(new byte[] {2});

    private Unsigned() {}

    public static <M extends ReplicaMessage> Signed<M> quoted(M message) {
        return new Signed<>(message, Bytes.EMPTY);
    }

    public static Checkpoint checkpoint(int replica, long at) {
        return new Checkpoint(new ReplicaId(replica), new SequenceNumber(at), ROOT);
    }

    /** The CHECKPOINTs of the first {@code signers} replicas. */
    public static StableCertificate certificate(int signers, IntFunction<Checkpoint> each) {
        return new StableCertificate(
                IntStream.range(0, signers).mapToObj(each).map(Unsigned::quoted).toList());
    }

    /** The end of an epoch at 64. */
    public static Handover handover(int signers) {
        Bytes next = Bytes.wrap(new byte[] {3});
        return new Handover(
                new ReplicaId(0), certificate(signers, id -> checkpoint(id, 64).endingWith(Digest.sha256(next))), next);
    }
}
