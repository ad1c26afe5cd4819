package dev.quorate.objects.table;

import dev.quorate.objects.ReadOnly;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What every service of objects answers beside its own methods. */
public interface Declarations {
    /** The declaration that a {@link Layout} stored under a version's id; empty if there is none. */
    @ReadOnly
    Optional<String> quorateDeclaration(byte[] version);

    /** The asynchronous form of these methods, for clients. */
    interface Later {
        CompletableFuture<Optional<String>> quorateDeclaration(byte[] version);
    }
}
