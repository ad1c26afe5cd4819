package dev.quorate.core.smr.replica;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.checkpoint.Checkpoints;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.smr.view.Synchronizer;
import java.util.function.Supplier;

/** Finds out which {@link Mode} a replica is in. */
public final class CurrentMode implements Supplier<Mode> {
    private final Window window;
    private final Execution execution;
    private Checkpoints checkpoints;
    private Synchronizer synchronizer;

    /** Stays set until the epoch ends. */
    private boolean hasLostStore;
    /** Whether the service has finished nothing in a whole status interval, though it has something to do. */
    private boolean serviceIsBusy;
    /** The highest position that this replica may have acknowledged to clients from a state that it no longer has. */
    private SequenceNumber acknowledged = SequenceNumber.ZERO;

    CurrentMode(Window window, Execution execution) {
        this.window = window;
        this.execution = execution;
    }

    /** These two parts ask for the mode themselves, so they are made later. */
    void follow(Checkpoints ofReplica, Synchronizer views) {
        checkpoints = ofReplica;
        synchronizer = views;
    }

    @Override
    public Mode get() {
        if (hasLostStore) {
            return Mode.REJOINING;
        } else if (checkpoints.hasDiverged()) {
            return Mode.DIVERGED;
        } else if (execution.isInstalling() || !execution.hasScheduledStable() || isBusy()) {
            return Mode.BEHIND;
        } else if (execution.hasEnded() || acknowledged.isAfter(execution.executed())) {
            return Mode.STALE;
        }
        return Mode.NORMAL;
    }

    public boolean permits(Mode.Permission permission) {
        return get().permits(permission);
    }

    /** Whether this replica's own service blocks its progress in its view, with one batch or with a snapshot. */
    boolean isBusy() {
        return serviceIsBusy && synchronizer.isActive();
    }

    void onStoreLost() {
        hasLostStore = true;
    }

    /** This replica goes on from a state that may be older than what it has acknowledged, which is within the window. */
    void onRestored() {
        acknowledged = window.high();
    }

    void onExecuted() {
        serviceIsBusy = false;
    }

    /** @param moves whether something was executed in the status interval */
    void onTick(boolean moves) {
        serviceIsBusy = !moves && execution.isServiceBusy();
    }
}
