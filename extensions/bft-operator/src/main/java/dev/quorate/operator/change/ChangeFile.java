package dev.quorate.operator.change;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Decision;
import dev.quorate.core.SignedChange;
import dev.quorate.core.config.ChangeText;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.crypto.files.UserFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** A change that goes from one administrator to the next, and collects their signatures. */
public record ChangeFile(Path path) {
    /** The largest configuration, and as much again for signatures. */
    static final int MAX_BYTES = 2 * SignedChange.MAX_CONFIGURATION_BYTES;

    private static final String SEND_AGAIN = "Have it sent again as a binary file, for example in a zip archive";

    /** Where a command leaves a change of that configuration. */
    static ChangeFile in(ClusterFolder folder, ClusterConfig inForce) {
        return new ChangeFile(folder.path().resolve("change-" + (inForce.epoch().number() + 1)));
    }

    public SignedChange read() throws IOException {
        try {
            return SignedChange.decode(Bytes.wrap(UserFiles.read(path, MAX_BYTES)));
        } catch (UserFiles.RefusedException e) {
            throw CliException.mistake(e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw CliException.mistake(path + " is not a reconfiguration file", e);
        }
    }

    /** The decision in this file; empty if it holds something else. */
    public Optional<Decision> decision() throws IOException {
        SignedChange content;
        try {
            if (!Files.isRegularFile(path)) {
                return Optional.empty();
            }
            content = read();
        } catch (CliException e) {
            return Optional.empty();
        }
        return decisionIn(content);
    }

    Optional<Decision> decisionIn(SignedChange content) {
        Optional<Decision> decision = Decision.in(content);
        if (decision.isEmpty()
                && new String(content.configuration().toArray(), StandardCharsets.ISO_8859_1)
                        .contains("quorate-decision ")) {
            throw CliException.mistake(
                    path + " is a decision that was altered on its way, or is from a later release. " + SEND_AGAIN);
        }
        return decision;
    }

    /** Verifies the signatures that were read from this file. No command counts them, or adds to them, before that. */
    public void requireGenuine(SignedChange content, ClusterConfig inForce) {
        try {
            content.requireGenuine(inForce);
        } catch (ConfigException e) {
            throw CliException.mistake(
                    path + " was altered on its way, or does not apply to this cluster.yaml: " + e.getMessage() + ". "
                            + SEND_AGAIN,
                    e);
        }
    }

    /** Says what a decision does, and returns the next configuration. */
    public static ClusterConfig describe(Decision decision, ClusterConfig inForce, PrintWriter out) {
        ClusterConfig next = decision.next(inForce);
        out.println("The decision ends " + inForce.epoch() + ", and executes its log again up to position "
                + decision.terms().upTo().orElseThrow().value() + ".");
        decision.terms().refusals().forEach(calls -> out.println("  the calls " + calls + " are refused"));
        Stream.concat(ChangeText.lines(inForce, next).stream(), ChangeText.newKeys(inForce, next).stream())
                .forEach(line -> out.println("  " + Text.escape(line)));
        if (!decision.changes().isEmpty()) {
            out.println("  results change at the positions " + decision.changes());
        }
        out.println("Fingerprint: " + decision.fingerprint());
        return next;
    }

    /** What the change leads to. Compared with an older configuration, it could hide that it undoes a later change. */
    ClusterConfig next(SignedChange change, ClusterConfig inForce) {
        requireGenuine(change, inForce);
        ClusterConfig next = successor(change, inForce);
        // Replicas accept both of these, but no command makes them, and a signer would not see them.
        if (next.versions().isOfLaterRelease()) {
            throw CliException.mistake(
                    path + " leads to level " + next.versions().level()
                            + ", so this release cannot show all that it does; use a release that supports that level");
        } else if (next.epoch().renewals() != 0) {
            throw CliException.mistake(
                    path + " sets the number of rejoin epochs, which no command does; do not sign it");
        }
        return next;
    }

    private ClusterConfig successor(SignedChange change, ClusterConfig inForce) {
        try {
            return change.next(inForce);
        } catch (IllegalArgumentException | ConfigException e) {
            throw CliException.mistake(
                    path
                            + " does not apply to this cluster.yaml; is that the current"
                            + " one? Has the reconfiguration been applied already? If not: "
                            + Text.escape(e.getMessage()),
                    e);
        }
    }

    /** Adds signatures to those that are there, if any, and returns all. Another change stays as it is. */
    SignedChange add(SignedChange signed, ClusterConfig inForce) throws IOException {
        SignedChange there = Files.exists(path) ? read() : signed;
        if (!there.configuration().equals(signed.configuration())) {
            throw CliException.mistake("nothing has been changed: " + path
                    + " holds another reconfiguration that is waiting for signatures; apply or delete it first");
        }
        requireGenuine(there, inForce);
        SignedChange all = there.with(signed);
        DurableWrite.FOLDER_FILE.replace(path, all.encode().toArray());
        return all;
    }
}
