package dev.quorate.core.runtime;

import dev.quorate.crypto.SignerException;
import java.util.Optional;

/** A client whose key may be external. Status queries, reads and watches are not signed, so they do not show that it can write. */
public interface SigningClient {
    /** Returns why the key failed to sign last time, and tests an idle signer in the background. Never blocks. */
    Optional<SignerException> probeSigner();
}
