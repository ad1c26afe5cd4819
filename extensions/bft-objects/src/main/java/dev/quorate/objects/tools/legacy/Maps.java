package dev.quorate.objects.tools.legacy;

import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.codec.NotRolledBack;
import java.util.List;
import java.util.Optional;

/** What a shared map is made of: maps by their names, whose entries have versions. */
public interface Maps {
    /** A value and its version. */
    @SuppressWarnings("ArrayRecordComponent") // Carried from the replicas to the client; never compared.
    record Content(byte[] value, long version) {}

    @ReadOnly
    Optional<Content> get(String map, String key);

    /** Sets a value, and returns its version. */
    @NotRolledBack
    long put(String map, String key, byte[] value);

    /**
     * Sets or removes a value if it still has this version.
     *
     * @param version 0 if it must not be there
     * @param value empty to remove it
     * @return false if it has another version
     */
    @NotRolledBack
    boolean replace(String map, String key, long version, Optional<byte[]> value);

    /** Removes a value; false if there was none. */
    boolean remove(String map, String key);

    /** Up to {@code limit} keys that come after {@code after}, in their order. */
    @ReadOnly
    List<String> keys(String map, String after, int limit);

    /** Closes the earlier interfaces, and moves a part of this object's data. Returns whether all of it has moved. */
    boolean move();
}
