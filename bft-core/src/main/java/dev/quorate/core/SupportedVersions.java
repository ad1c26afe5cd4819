package dev.quorate.core;

/**
 * The versions that a replica's code can run. A cluster can move to a version only when all its replicas support it.
 *
 * @param oldestLevel the oldest feature level that its release of Quorate supports
 * @param newestLevel the newest one
 * @param oldestService the oldest service version that its code can run
 * @param newestService the newest one
 */
public record SupportedVersions(int oldestLevel, int newestLevel, int oldestService, int newestService) {
    /** The versions assumed for a replica that reports none. */
    public static final SupportedVersions FIRST = new SupportedVersions(1, 1, 0, 0);

    public SupportedVersions {
        if (oldestLevel < 1 || newestLevel < oldestLevel || oldestService < 0 || newestService < oldestService) {
            throw new IllegalArgumentException("levels " + oldestLevel + " to " + newestLevel + ", service versions "
                    + oldestService + " to " + newestService);
        }
    }

    /** Returns the versions supported by this release and the given service. */
    public static SupportedVersions of(ReplicatedService service) {
        return new SupportedVersions(
                Versions.oldestLevel(),
                Versions.newestLevel(),
                service.oldestServiceVersion(),
                service.newestServiceVersion());
    }

    /** Returns whether the replica can run these versions. */
    public boolean includes(Versions versions) {
        return oldestLevel <= versions.level()
                && versions.level() <= newestLevel
                && oldestService <= versions.service()
                && versions.service() <= newestService;
    }
}
