package dev.quorate.operator.usig;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.Card;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.usig.UsigEnrolment;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A party's claim that its replica's USIG is in a certain device. It comes from a card, or from the evidence file that {@code
 * keys usig} writes.
 *
 * @param name of the party, or {@code replica-N}; safe as a part of a file's name
 * @param replicaKey empty if the replica was not a member when it made an evidence file
 */
public record UsigClaim(String name, Bytes replicaKey, UsigIdentity identity, Bytes evidence) {
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,39}");

    /** Empty unless the card has a USIG that can be enrolled. */
    public static Optional<UsigClaim> of(Card card) {
        return card.usig()
                .filter(usig -> enrolmentOf(usig.identity().provider()).isPresent())
                .map(usig -> new UsigClaim(
                        card.name(), card.keys().get(Card.Role.REPLICA).encoded(), usig.identity(), usig.evidence()));
    }

    public static List<UsigClaim> of(List<Card> cards) {
        return cards.stream().flatMap(card -> of(card).stream()).toList();
    }

    /** Reads a card or an evidence file. */
    static Optional<UsigClaim> load(Path file) throws IOException {
        if (EnrolmentFile.EVIDENCE.isKindOf(file)) {
            return Optional.of(decode(file, EnrolmentFile.EVIDENCE.read(file)))
                    .filter(claim -> enrolmentOf(claim.identity.provider()).isPresent());
        }
        return of(Card.load(file));
    }

    /** Reads the {@link #fields} at the start of a file's values. */
    public static UsigClaim decode(Path file, List<Bytes> values) {
        String name = new String(values.get(0).toArray(), UTF_8);
        if (!NAME.matcher(name).matches()) {
            throw EnrolmentFile.damaged(file);
        }
        try {
            return new UsigClaim(name, values.get(1), UsigIdentity.decode(values.get(2)), values.get(3));
        } catch (IllegalArgumentException e) {
            throw EnrolmentFile.damaged(file);
        }
    }

    /** The owner's copy of an evidence file, which no file from another party replaces. */
    static Path ownEvidence(Path usigDirectory) {
        return usigDirectory.resolve("own" + EnrolmentFile.EVIDENCE.suffix());
    }

    /** Writes the claim for a USIG that was made without a card, and returns the file. */
    public static Path writeEvidence(
            ClusterFolder folder, ClusterConfig config, int replica, UsigIdentity made, UsigChoice choice)
            throws IOException {
        Bytes evidence = choice.find().enrolment().orElseThrow().evidence(choice.contextIn(folder, config, replica));
        Bytes key =
                config.replicaNumbered(replica).map(its -> its.key().encoded()).orElse(Bytes.EMPTY);
        UsigClaim claim = new UsigClaim("replica-" + replica, key, made, evidence);
        Path file = folder.path().resolve(claim.name + EnrolmentFile.EVIDENCE.suffix());
        EnrolmentFile.EVIDENCE.write(ownEvidence(folder.usigDirectory(replica)), claim.fields());
        EnrolmentFile.EVIDENCE.write(file, claim.fields());
        return file;
    }

    /** Throws if two different claims name one device, whose failure would stop both replicas. */
    public static void requireOwnDevices(List<UsigClaim> claims) {
        Map<Digest, UsigClaim> owners = new HashMap<>();
        for (UsigClaim claim : claims) {
            UsigClaim other = claim.evidence.isEmpty() ? null : owners.put(claim.device(), claim);
            if (other != null && !other.equals(claim)) {
                throw CliException.mistake("the USIGs of " + other.name + " and " + claim.name
                        + " are in the same device; each replica needs a device of its own");
            }
        }
    }

    private Digest device() {
        try {
            return enrolment().device(evidence);
        } catch (IllegalArgumentException e) {
            throw CliException.mistake("the USIG of " + name + ": " + e.getMessage(), e);
        }
    }

    private static Optional<UsigEnrolment> enrolmentOf(String provider) {
        return new UsigChoice(provider, Map.of()).find().enrolment();
    }

    UsigProvider provider() {
        return UsigProvider.named(identity.provider());
    }

    UsigEnrolment enrolment() {
        return provider().enrolment().orElseThrow();
    }

    List<Bytes> fields() {
        return List.of(Bytes.wrap(name.getBytes(UTF_8)), replicaKey, identity.encode(), evidence);
    }

    /** What an answer is bound to. */
    Digest digest() {
        StringBuilder text = new StringBuilder("quorate-usig-claim");
        fields().forEach(field -> text.append(',').append(field.toHex()));
        return Digest.sha256(text.toString().getBytes(UTF_8));
    }

    /** The digest, as files have it. */
    Bytes id() {
        return Bytes.wrap(digest().toArray());
    }
}
