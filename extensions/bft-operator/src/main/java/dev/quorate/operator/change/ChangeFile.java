package dev.quorate.operator.change;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.SignedChange;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PrivateFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A change that goes from one administrator to the next, and collects their signatures. */
public record ChangeFile(Path path) {
    /** The largest configuration, and as much again for signatures. */
    private static final int MAX_BYTES = 2 * SignedChange.MAX_CONFIGURATION_BYTES;

    /** Where a command leaves a change of that configuration. */
    static ChangeFile in(ClusterFolder folder, ClusterConfig inForce) {
        return new ChangeFile(folder.path().resolve("change-" + (inForce.epoch().number() + 1)));
    }

    public SignedChange read() throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MAX_BYTES);
            if (in.read() >= 0) {
                throw new IllegalArgumentException("more than " + MAX_BYTES + " bytes");
            }
            return SignedChange.decode(Bytes.wrap(bytes));
        } catch (IllegalArgumentException e) {
            throw CliException.mistake(path + " is not a change of a cluster's configuration", e);
        }
    }

    /** What the change leads to. Compared with an older configuration, it could hide that it undoes a later change. */
    ClusterConfig next(SignedChange change, ClusterConfig inForce) {
        ClusterConfig next = successor(change, inForce);
        // Replicas accept both of these, but no command makes them, and a signer would not see them.
        if (next.versions().isOfLaterRelease()) {
            throw CliException.mistake(
                    path + " leads to level " + next.versions().level()
                            + ", so this release cannot show all that it does; use a release that speaks that level");
        } else if (next.epoch().renewals() != 0) {
            throw CliException.mistake(path + " sets the epoch's renewals, which no command does; do not sign it");
        }
        return next;
    }

    private ClusterConfig successor(SignedChange change, ClusterConfig inForce) {
        try {
            return change.next(inForce);
        } catch (IllegalArgumentException | ConfigException e) {
            throw CliException.mistake(
                    path
                            + " does not apply to this cluster.yaml; is that the current one? Has the change been applied already? If not: "
                            + Text.escape(e.getMessage()),
                    e);
        }
    }

    /** Adds signatures to those that are there, if any, and returns all. Another change stays as it is. */
    SignedChange add(SignedChange signed) throws IOException {
        SignedChange there = Files.exists(path) ? read() : signed;
        if (!there.configuration().equals(signed.configuration())) {
            throw CliException.mistake("nothing has been changed: " + path
                    + " holds another change that waits for signatures; carry that out first, or delete it");
        }
        SignedChange all = there.with(signed);
        PrivateFiles.giveToFolderOwner(Files.write(path, all.encode().toArray()));
        return all;
    }
}
