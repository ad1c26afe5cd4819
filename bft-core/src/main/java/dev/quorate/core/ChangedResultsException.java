package dev.quorate.core;

import java.io.IOException;

/** A {@link Restore} would change results that clients may have been told, and nobody has accepted that. It has written nothing. */
public final class ChangedResultsException extends IOException {
    private static final long serialVersionUID = 1;

    private final transient ChangedResults changes;

    ChangedResultsException(ChangedResults changes) {
        super("the service gives other results than the replicas gave, at the positions " + changes.positions()
                + ". Use the release of the service and the settings that they ran, or accept these changes");
        this.changes = changes;
    }

    public ChangedResults changes() {
        return changes;
    }
}
