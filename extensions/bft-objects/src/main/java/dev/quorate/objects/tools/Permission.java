package dev.quorate.objects.tools;

/** What a client may do with an object of the {@link Toolbox}. None implies another. */
public enum Permission {
    /** Get, list and watch a map's entries; get a counter; see the holders of permits and the size of a queue. */
    READ,
    /**
     * Change a map or a counter; put items into a queue. Even without {@link #READ}, {@link Counters#add} reveals the new value, and
     * {@link SharedMap#replace} whether an entry has a given version.
     */
    WRITE,
    /** Acquire and renew permits; join a group; meet at a barrier; take items from a queue, and handle rejected ones. */
    ACQUIRE
}
