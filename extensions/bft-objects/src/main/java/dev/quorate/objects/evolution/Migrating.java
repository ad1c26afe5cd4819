package dev.quorate.objects.evolution;

/** A replicated object that converts its state when the service version is raised. Clients cannot call the migration method. */
public interface Migrating {
    /**
     * Converts the state from {@code version - 1} to {@code version}, as
     * {@link dev.quorate.core.ReplicatedService#migrateToVersion} describes. It may write any number of entries to stored
     * collections. No call is executing, so of the agreed values only {@link dev.quorate.objects.Agreed#serviceVersion} is
     * available. It returns {@code version}.
     */
    void migrateToVersion(int version) throws Exception;
}
