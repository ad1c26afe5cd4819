package dev.quorate.core.proof;

import dev.quorate.core.InvalidProofException;
import dev.quorate.crypto.Bytes;
import java.util.List;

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

    /** Returns none if the file is damaged: a member then has to ask another replica. */
    public static List<Bytes> fromFile(Bytes file) {
        try {
            return FILE.read(file, in -> Fields.list(in, 2, "frames", Fields::field));
        } catch (InvalidProofException e) {
            return List.of();
        }
    }
}
