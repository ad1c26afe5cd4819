package dev.quorate.objects.codec;

import dev.quorate.crypto.Bytes;

/** The marks and lengths in calls, snapshots and the map. Replicated objects write them, and the tools read them without the objects' classes. */
public final class ObjectFormat {
    /** "QORTCALL" in little-endian order. Begins a call that describes its method. A call in the first format has the method's id here. */
    public static final long DESCRIBED = 0x4c4c414354524f51L;

    /** Listed like an object in the snapshot of a service that has written to its map. */
    public static final String MAP_IN_USE = "(stored collections)";

    /** The first byte in the key of a declaration. {@code Layout} lists all keys. */
    public static final byte DECLARATION = 1;
    /** The first byte in the key of a collection's entry. */
    public static final byte ENTRY = 2;
    /** The length of a collection's id. */
    public static final int ID_BYTES = 8;
    /** The length of a version's id. */
    public static final int VERSION_BYTES = 12;

    private ObjectFormat() {}

    /** What precedes the arguments in a call with this description. */
    public static Bytes head(String description) {
        return Bytes.wrap(Codec.bytesOf(out -> {
            out.writeFixed64NoTag(ObjectFormat.DESCRIBED);
            out.writeStringNoTag(description);
        }));
    }
}
