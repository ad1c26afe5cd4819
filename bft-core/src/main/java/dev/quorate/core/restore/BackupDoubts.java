package dev.quorate.core.restore;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.backup.BackupHead;
import dev.quorate.core.backup.BackupSet;
import dev.quorate.core.receipt.ClusterHistory;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Applies the rule for old signatures before a restore or a recovery. The operator can overrule every finding, since the backup may be all that is left. */
public final class BackupDoubts {
    private Optional<Consumer<String>> listener = Optional.empty();

    public void accept(Consumer<String> listener) {
        this.listener = Optional.of(listener);
    }

    /** Judges the state that the backups give at {@code last} by what a directory knows of the cluster's past. */
    public void judge(BackupSet backups, SequenceNumber last, ClusterFolder folder) throws IOException {
        Set<String> doubts = new LinkedHashSet<>();
        try {
            ClusterHistory history = ClusterHistory.of(folder).reportingTo(doubts::add);
            for (BackupHead head : backups.newestHeads()) {
                history.judge(head, last);
            }
        } catch (IOException | ConfigException e) {
            doubts.add(e.getMessage());
        }
        for (String doubt : doubts) {
            report(doubt);
        }
    }

    public void report(String doubt) throws InvalidBackupException {
        listener.orElseThrow(() -> new InvalidBackupException(doubt + ". To accept it anyway, call acceptDoubts"))
                .accept(doubt);
    }
}
