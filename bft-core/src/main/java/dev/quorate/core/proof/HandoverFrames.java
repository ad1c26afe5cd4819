package dev.quorate.core.proof;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.wire.EpochEndVote;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * The file {@code epoch-N.frames} of a history: a list of {@link Fields} in a {@link Container}. They are the HANDOVER of the previous
 * epoch's last renewal, if it had any, and that of the reconfiguration. Only their signer could make them anew.
 */
public final class HandoverFrames {
    public static final int MAX_FILE_BYTES = 2 * KeyChange.MAX_FILE_BYTES;

    private static final Container FILE = new Container("frames", MAX_FILE_BYTES);

    private HandoverFrames() {}

    public static Bytes toFile(List<Bytes> frames) {
        int length = frames.stream()
                .mapToInt(frame -> Integer.BYTES + frame.length())
                .sum();
        return FILE.write(FILE.length(Integer.BYTES + length), out -> {
            out.putInt(frames.size());
            frames.forEach(frame -> Fields.put(out, frame));
        });
    }

    /**
     * Returns the frames if they lead from one trusted configuration to the next, and otherwise none: a member then has to ask another
     * replica. Valid signatures do not suffice, because retired keys can still sign.
     */
    public static List<Bytes> fromFile(Bytes file, ClusterConfig before, ClusterConfig after) {
        try {
            List<Bytes> frames = FILE.read(file, in -> Fields.list(in, 2, "frames", Fields::field));
            Epoch unrenewed = new Epoch(
                    before.epoch().number(),
                    0,
                    SequenceNumber.ZERO,
                    before.epoch().state());
            ClusterConfig reached = before.toBuilder().epoch(unrenewed).build();
            for (int i = 0; i < frames.size(); i++) {
                Optional<ClusterConfig> next = Evidence.OF_PROOF.follow(reached, frames.get(i));
                if (next.isEmpty() || isRenewal(frames.get(i)) != (i < frames.size() - 1)) {
                    return List.of();
                }
                reached = next.get();
            }
            return isSameButForRenewals(reached, after) ? frames : List.of();
        } catch (InvalidProofException | IllegalArgumentException e) {
            return List.of();
        }
    }

    private static boolean isRenewal(Bytes verified) {
        return Renewal.decode(EpochEndVote.allIn(verified).configuration()).isPresent();
    }

    private static boolean isSameButForRenewals(ClusterConfig one, ClusterConfig other) {
        return one.epoch().number() == other.epoch().number()
                && one.toBuilder()
                        .epoch(other.epoch())
                        .usig(other.usig())
                        .build()
                        .fingerprint()
                        .equals(other.fingerprint());
    }
}
