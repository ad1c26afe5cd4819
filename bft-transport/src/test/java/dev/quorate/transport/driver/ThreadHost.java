package dev.quorate.transport.driver;

import dev.quorate.core.driver.Host;
import dev.quorate.core.driver.Job;
import dev.quorate.core.driver.Network;
import dev.quorate.core.driver.Rounds;
import dev.quorate.core.smr.Notice;
import dev.quorate.crypto.Bytes;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A host with production's lanes and clock, and without channels. */
class ThreadHost implements Host {
    final List<Throwable> failures = new CopyOnWriteArrayList<>();
    final Lanes lanes = new Lanes("test", (job, cause) -> failures.add(cause));
    volatile Rounds rounds;

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long wallClockMillis() {
        return 0;
    }

    @Override
    public Bytes secret() {
        return Bytes.wrap(new byte[16]);
    }

    @Override
    public void wake() {}

    @Override
    public void run(Job job, Step step) {
        lanes.run(job, step);
    }

    @Override
    public Network enter(Rounds next) {
        rounds = next;
        return (Network) Proxy.newProxyInstance(
                Network.class.getClassLoader(), new Class<?>[] {Network.class}, (proxy, method, arguments) -> null);
    }

    @Override
    public void report(Notice notice) {}

    @Override
    public void halted(String reason) {
        failures.add(new HaltException(reason));
    }

    @Override
    public void removed() {}
}
