package dev.quorate.usig;

/** What happens to a USIG's counter when the replica, or its machine, restarts. */
public enum UsigDurability {
    /**
     * The USIG keeps the counter itself, and can reissue unconfirmed identifiers. It returns an identifier only once the
     * identifier would survive a power failure.
     */
    DURABLE,

    /**
     * The counter is the tail of the replica's synced log, and is passed to {@link UsigProvider#open}. Correct only for
     * a replica that sends no identifier before it is synced: an identifier that was not synced then never existed.
     */
    LOG,

    /** The counter is lost: every opening starts a new generation, whose new identity must be announced to the other replicas. */
    VOLATILE
}
