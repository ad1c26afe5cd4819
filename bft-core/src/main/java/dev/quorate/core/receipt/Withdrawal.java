package dev.quorate.core.receipt;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Decision;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.proof.KeyChange;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.UserFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A decision that a checker knows of. Its signatures do not matter, because a forged decision cannot make evidence valid.
 *
 * @param isNamed whether the checker has chosen the file, rather than found it in a history
 */
record Withdrawal(Path file, Decision decision, boolean isNamed) {

    /** Empty for a decision of another cluster. Throws {@link ConfigException} if the file is no decision. */
    static Optional<Withdrawal> read(Path file, ClusterConfig cluster, boolean isNamed) throws IOException {
        try {
            Decision decision = Decision.in(
                            SignedChange.decode(Bytes.wrap(UserFiles.read(file, KeyChange.MAX_FILE_BYTES))))
                    .orElseThrow(IllegalArgumentException::new);
            return decision.isOf(cluster) ? Optional.of(new Withdrawal(file, decision, isNamed)) : Optional.empty();
        } catch (UserFiles.RefusedException e) {
            throw new ConfigException(e.getMessage(), e);
        } catch (ConfigException | IllegalArgumentException e) {
            throw new ConfigException(file + " is not a decision of this cluster, or is damaged: copy it again", e);
        }
    }

    /** A refusal such as {@code 3@0-} undoes nothing up to the checkpoint, which a decision below level 6 does not state. */
    boolean coversCall(long epoch, ClientId client, SequenceNumber position) {
        return decision.withdraws(epoch, client, position)
                && (isNamed || decision.checkpoint().isPresent() || hasUndoneBy(position.value()));
    }

    /** The state at the epoch's end is the recovery's own. */
    boolean coversState(long epoch, SequenceNumber position) {
        return epoch == decision.epoch() && hasUndoneBy(position.value()) && !position.equals(decision.end());
    }

    /** Whether something at or before the position was certainly undone. Every refusal matches at least one call. */
    private boolean hasUndoneBy(long position) {
        return position > decision.terms().upTo().orElseThrow().value()
                || position >= decision.changes().first().orElse(Long.MAX_VALUE)
                || decision.terms().refusals().stream().anyMatch(refusal -> position >= refusal.to());
    }
}
