package dev.quorate.usig.testkit;

import dev.quorate.crypto.Digest;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigStateException;
import dev.quorate.usig.UsigStateException.Reason;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Puts a software USIG behind a connection that can fail. Each call takes two steps: the command and its answer. */
final class Device {
    /** Opens the software USIG. */
    interface Opener {
        Usig open() throws IOException;
    }

    volatile boolean cleared;
    volatile boolean lostPower;
    final Set<Usig> failed = ConcurrentHashMap.newKeySet();

    private final AtomicLong stepsLeft = new AtomicLong(Long.MAX_VALUE);

    void connect() {
        stepsLeft.set(Long.MAX_VALUE);
    }

    void cutOffAfter(int steps) {
        stepsLeft.set(steps);
    }

    Usig open(Opener opener) throws IOException {
        step();
        if (cleared) {
            throw new UsigStateException(Reason.CORRUPT, "the device was cleared");
        }
        Usig usig = opener.open();
        try {
            step();
        } catch (IOException e) {
            usig.close();
            throw e;
        }
        return usig;
    }

    UniqueIdentifier createUi(Usig usig, Digest message) throws IOException {
        if (failed.contains(usig)) {
            throw new IOException("an earlier call has failed");
        }
        try {
            step();
            UniqueIdentifier ui = usig.createUi(message);
            step();
            return ui;
        } catch (IOException e) {
            failed.add(usig);
            throw e;
        }
    }

    private void step() throws IOException {
        if (stepsLeft.getAndDecrement() <= 0) {
            throw new UsigStateException(Reason.UNREACHABLE, "the device does not answer");
        }
    }
}
