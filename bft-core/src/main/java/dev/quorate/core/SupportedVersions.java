package dev.quorate.core;

/**
 * The versions that a replica's code can run. A cluster can move to a version only when all its replicas support it.
 *
 * @param oldestLevel the oldest level of formats and rules that its release of Quorate speaks
 * @param newestLevel the newest one
 * @param oldestService the oldest version of the service that its code can run
 * @param newestService the newest one
 */
public record SupportedVersions(int oldestLevel, int newestLevel, int oldestService, int newestService) {
    /** Those of a replica that reports none. */
    public static final SupportedVersions FIRST = new SupportedVersions(1, 1, 0, 0);

    public SupportedVersions {
        if (oldestLevel < 1 || newestLevel < oldestLevel || oldestService < 0 || newestService < oldestService) {
            throw new IllegalArgumentException("levels " + oldestLevel + " to " + newestLevel + ", service versions "
                    + oldestService + " to " + newestService);
        }
    }

    /** Those of this release with this service. */
    public static SupportedVersions of(ReplicatedService service) {
        return new SupportedVersions(
                Versions.oldestLevel(),
                Versions.newestLevel(),
                service.oldestServiceVersion(),
                service.newestServiceVersion());
    }

    /** Whether the replica can run these versions. */
    public boolean includes(Versions versions) {
        return oldestLevel <= versions.level()
                && versions.level() <= newestLevel
                && oldestService <= versions.service()
                && versions.service() <= newestService;
    }
}
