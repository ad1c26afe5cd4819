package dev.quorate.usig.isolated;

import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The USIG of this process, which begins a new generation when its replica has lost its store. For one thread at a time, except
 * {@link #inspect}.
 */
final class ServedUsig implements Closeable {
    private final IsolatedUsigProvider provider = new IsolatedUsigProvider();
    private final Path directory;
    private volatile Usig usig;

    ServedUsig(Path directory) throws IOException {
        this.directory = directory;
        usig = provider.openInner(directory);
    }

    Usig get() {
        return usig;
    }

    /**
     * Throws away the counter, and begins {@code epoch} with a new key, for which the first one vouches. A compromised replica
     * gains nothing by that: the others believe the new key when they have executed its REJOIN, and the old one gives out no
     * more identifiers.
     *
     * @throws IllegalArgumentException if that generation has begun already
     */
    synchronized void renew(long epoch) throws IOException {
        long current = usig.identity().epoch();
        if (epoch <= current) {
            throw new IllegalArgumentException("the USIG is in generation " + current
                    + ": the new generation has to be higher than that, not " + epoch);
        }
        usig.close();
        provider.renewHere(new UsigContext(directory), epoch);
        usig = provider.openInner(directory);
    }

    /** Throws if the directory's state is gone. */
    synchronized void inspect() throws IOException {
        usig.inspect();
    }

    @Override
    public void close() throws IOException {
        usig.close();
    }
}
