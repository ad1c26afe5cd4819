package dev.quorate.simulator.network;

import dev.quorate.core.message.Batch;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.crypto.Bytes;

/** A frame on its way from one sender to one or several receivers. */
public final class Packet {
    private final Peer from;
    private final Bytes frame;
    private Validation byReplicas;
    private MessageValidator looked;
    private Object knowing;

    public Packet(Peer from, Bytes frame) {
        this.from = from;
        this.frame = frame;
    }

    public Peer from() {
        return from;
    }

    public Bytes frame() {
        return frame;
    }

    /**
     * What a replica's validator makes of the frame. Validators are stateless, all replicas of a cluster that know the same
     * USIGs have equal ones, and they see the same bytes from the same sender: so one of them looks for all of these. Only
     * whether a proposal's requests are {@linkplain Batch#authentic authentic} each replica finds out by itself.
     *
     * @param known which USIGs the replica knows
     */
    public Validation validatedByReplica(MessageValidator validator, Object known) {
        if (byReplicas == null || !known.equals(knowing) || (looked != validator && dependsOnReader(byReplicas))) {
            byReplicas = validator.validate(frame, from);
            looked = validator;
            knowing = known;
        }
        return byReplicas;
    }

    /** Whether another replica may come to another result. */
    public static boolean dependsOnReader(Validation validation) {
        return validation instanceof Validation.Accepted accepted
                && accepted.message().message() instanceof PrePrepare;
    }
}
