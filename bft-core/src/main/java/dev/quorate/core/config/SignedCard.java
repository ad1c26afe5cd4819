package dev.quorate.core.config;

import dev.quorate.core.Card;
import dev.quorate.core.Card.Role;
import dev.quorate.core.ConfigException;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.SignatureVerifier;
import dev.quorate.crypto.files.TextFiles;
import dev.quorate.crypto.files.UserFiles;
import dev.quorate.crypto.hash.Prehash;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;

/** A card with the signatures that it has so far. They are not verified yet. */
public record SignedCard(Card card, Map<Role, Bytes> signatures) {
    public static SignedCard load(Path file) throws IOException {
        if (!Files.exists(file) || Files.isDirectory(file)) {
            throw new ConfigException("there is no card file " + file);
        }
        try {
            return CardText.read(TextFiles.readPasted(file, CardText.MAX_BYTES), file.toString());
        } catch (UserFiles.RefusedException e) {
            throw new ConfigException(e.getMessage(), e);
        }
    }

    public SignedCard with(Role role, Bytes signature) {
        Map<Role, Bytes> all = new EnumMap<>(Role.class);
        all.putAll(signatures);
        all.put(role, signature);
        return new SignedCard(card, all);
    }

    public boolean isComplete() {
        return signatures.keySet().equals(card.keys().keySet());
    }

    /** The card, if each of its keys has signed it. */
    public Card verified(String where) {
        for (Role role : card.keys().keySet()) {
            if (!signatures.containsKey(role)) {
                throw new ConfigException(where + ": the signature of the " + role + " key is missing; the card's"
                        + " owner has to add it");
            }
            if (!isSignedBy(role)) {
                throw new ConfigException(where + ": the signature of the " + role + " key is wrong, so the card was"
                        + " damaged or edited; ask its owner for a new copy");
            }
        }
        return card;
    }

    public boolean isSignedBy(Role role) {
        try {
            SignatureVerifier key = SignatureScheme.named(card.signatureScheme())
                    .verifier(card.keys().get(role));
            return Prehash.verify(
                    key, CardText.content(card), signatures.get(role).toArray());
        } catch (InvalidKeyException e) {
            return false;
        }
    }
}
