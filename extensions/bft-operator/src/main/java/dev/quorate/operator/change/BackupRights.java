package dev.quorate.operator.change;

import dev.quorate.core.ClientId;
import dev.quorate.operator.cli.CliException;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The decision about backup rights, which a change needs if a replica leaves. */
final class BackupRights {
    @Option(
            names = "--revoke-backup",
            paramLabel = "CLIENT",
            split = ",",
            description = "The numbers of the leaving party's clients, which lose their right to back up.")
    private List<Integer> revoked = List.of();

    @Option(names = "--keep-backup", description = "No party leaves, so all clients keep their right to back up.")
    private boolean keepsAll;

    /** To be called once the replica has left the pending change. */
    void decide(PendingChange pending) {
        List<ClientId> open = pending.change().undecidedBackupRights();
        if (keepsAll && !revoked.isEmpty()) {
            throw CliException.mistake("give either --revoke-backup or --keep-backup");
        } else if (!open.isEmpty() && !keepsAll && revoked.isEmpty()) {
            throw CliException.mistake(
                    "nothing has been changed: a party that leaves could go on taking backups. These clients may: "
                            + open.stream()
                                    .map(id -> id.value()
                                            + pending.inForce()
                                                    .clientNumbered(id.value())
                                                    .orElseThrow()
                                                    .name()
                                                    .map(" (%s)"::formatted)
                                                    .orElse(""))
                                    .collect(Collectors.joining(", "))
                            + ". Name the party's with --revoke-backup, or pass --keep-backup if it stays");
        }
        open.forEach(id -> pending.change().mayBackUp(id, true));
        for (int number : revoked) {
            if (pending.inForce()
                    .clientNumbered(number)
                    .filter(client -> client.mayBackUp())
                    .isEmpty()) {
                throw CliException.mistake("nothing has been changed: client " + number + " has no right to back up");
            }
            pending.change().mayBackUp(new ClientId(number), false);
        }
    }
}
