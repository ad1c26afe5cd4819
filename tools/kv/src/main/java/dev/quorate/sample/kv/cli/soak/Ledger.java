package dev.quorate.sample.kv.cli.soak;

import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Text;
import dev.quorate.sample.kv.KvClient;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** Writes numbered entries all the time, and remembers which were acknowledged. It reuses its keys, so that the store does not grow. */
final class Ledger implements AutoCloseable {
    private static final int KEYS = 10_000;
    private static final long PAUSE_MILLIS = 20;

    private final KvClient kv;
    private final Thread writer =
            Thread.ofPlatform().name("soak-ledger").daemon().unstarted(this::keepWriting);

    /** Fair, so that a check gets its turn. */
    private final Lock lock = new ReentrantLock(true);

    // Guarded by the lock.
    private final Map<Bytes, Bytes> acknowledged = new TreeMap<>();
    private long writes;
    private RuntimeException failure;

    Ledger(KvClient kv) {
        this.kv = kv;
    }

    void start() {
        writer.start();
    }

    private void keepWriting() {
        try {
            while (write()) {
                Thread.sleep(PAUSE_MILLIS);
            }
        } catch (InterruptedException e) {
            // It is closed.
        }
    }

    private boolean write() throws InterruptedException {
        lock.lock();
        try {
            Bytes key = Soak.text("ledger/" + writes % KEYS);
            Bytes value = Soak.text(Long.toString(writes));
            Soak.insist(() -> kv.put(key, value));
            acknowledged.put(key, value);
            writes++;
            return true;
        } catch (RuntimeException e) {
            failure = e;
            return false;
        } finally {
            lock.unlock();
        }
    }

    /** Throws unless the store has the last acknowledged value of each key. Returns the number of writes so far. */
    long check() throws InterruptedException {
        lock.lock();
        try {
            if (failure != null) {
                throw failure;
            }
            Map<Bytes, Bytes> stored = new TreeMap<>();
            Soak.insist(() -> kv.scan(Soak.text("ledger/"), Optional.of(Soak.text("ledger0")), KEYS))
                    .entries()
                    .forEach(entry -> stored.put(entry.key(), entry.value()));
            acknowledged.forEach((key, value) -> {
                if (!value.equals(stored.get(key))) {
                    throw CliException.failure("the acknowledged write " + Text.escape(value) + " is lost");
                }
            });
            return writes;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        writer.interrupt();
    }
}
