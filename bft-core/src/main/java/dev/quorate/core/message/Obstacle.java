package dev.quorate.core.message;

import java.util.Optional;

/** Why a replica does not answer a {@linkplain Read#isLocal local read}. All but the first may pass, so the client asks again. */
public enum Obstacle {
    NOT_ALLOWED(
            1, "does not allow this client local reads: start it with --local-reader, or Replica.Builder.localReaders"),
    BUSY(2, "has too many reads, or its service is busy"),
    LAGGING(3, "has not yet executed everything that this client has seen"),
    REPLAYING(4, "has restarted or been repaired, and needs the other replicas to replay what it had executed"),
    REPAIRING(5, "has lost its state, and needs the other replicas to restore it"),
    BETWEEN_EPOCHS(6, "has ended its epoch, and has not begun the next one");

    private final int code;
    private final String words;

    Obstacle(int code, String words) {
        this.code = code;
        this.words = words;
    }

    public int code() {
        return code;
    }

    /** Empty for 0. Throws {@link IllegalArgumentException} for an unknown code. */
    public static Optional<Obstacle> ofCode(int code) {
        for (Obstacle obstacle : values()) {
            if (obstacle.code == code) {
                return Optional.of(obstacle);
            }
        }
        if (code != 0) {
            throw new IllegalArgumentException("obstacle " + code);
        }
        return Optional.empty();
    }

    /** Completes a sentence that begins with the replica's name. */
    public String words() {
        return words;
    }
}
