package dev.quorate.crypto;

import dev.quorate.crypto.plugin.Plugins;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The schemes that others provide. Looking for them reads files, and every client and replica asks. Thread-safe. */
final class ServiceLoaderSchemes {
    private static final Map<String, SignatureScheme> FOUND = new ConcurrentHashMap<>();

    private ServiceLoaderSchemes() {}

    static SignatureScheme named(String name) {
        SignatureScheme found = FOUND.get(name);
        return found != null ? found : find(name);
    }

    @SuppressWarnings("ReferenceEquality") // Class loaders have only their identity.
    private static SignatureScheme find(String name) {
        StringBuilder known = new StringBuilder(Ed25519Bc.NAME);
        for (SignatureScheme scheme : (Iterable<SignatureScheme>) Plugins.of(SignatureScheme.class)::iterator) {
            if (scheme.name().equals(name)) {
                if (scheme.getClass().getClassLoader() == SignatureScheme.class.getClassLoader()) {
                    FOUND.put(name, scheme); // Another loader may be that of an application that is removed later.
                }
                return scheme;
            }
            known.append(", ").append(scheme.name());
        }
        throw new IllegalArgumentException("unknown signature scheme '" + name + "'; known: " + known);
    }
}
