package dev.quorate.core;

import java.io.IOException;

/**
 * Thrown if a {@link Restore} would change results that clients may have received, and these changes were not accepted. The
 * restore has written nothing.
 */
public final class ChangedResultsException extends IOException {
    private static final long serialVersionUID = 1;

    private final transient ChangedResults changes;

    ChangedResultsException(ChangedResults changes) {
        super("the service's results or writes differ from the replicas' at the positions " + changes.positions()
                + ". Use the release of the service and the settings that they ran, or accept these changes");
        this.changes = changes;
    }

    public ChangedResults changes() {
        return changes;
    }
}
