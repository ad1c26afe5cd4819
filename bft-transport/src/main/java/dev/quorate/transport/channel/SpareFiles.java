package dev.quorate.transport.channel;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * How many more files and sockets this process may open. A replica whose store cannot open a file has to stop, so
 * connections must not take the last ones. Thread-safe.
 */
public final class SpareFiles {
    /** The count is cached, because its cost grows with the open files: a millisecond for thousands. */
    private static final int CALLS_FOR_EACH_COUNT = 16;

    private long last;
    private int calls;

    /**
     * Whether more than {@code files} descriptors are left. Up to 16 connections that were accepted lately may not be
     * counted yet.
     */
    public synchronized boolean exceed(long files) {
        if (calls == 0 || last <= files) {
            last = left();
        }
        calls = (calls + 1) % CALLS_FOR_EACH_COUNT;
        return last > files;
    }

    /** Counts the free descriptors now. Returns {@link Long#MAX_VALUE} if the operating system reports no limit. */
    public long left() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount() - unix.getOpenFileDescriptorCount()
                : Long.MAX_VALUE;
    }
}
