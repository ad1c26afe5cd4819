package dev.quorate.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.driver.Job;
import dev.quorate.testing.Patience;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class HungUsigTest {
    @Test
    void anInspectionThatHangsHoldsUpNeitherTheMapNorTheStop() throws InterruptedException {
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        Lanes lanes = new Lanes("hung", (job, cause) -> failures.add(cause));
        CountDownLatch begun = new CountDownLatch(2);
        lanes.run(Job.INSPECT_USIG, () -> {
            begun.countDown();
            while (!Thread.interrupted()) {
                LockSupport.park();
            }
            throw new IllegalStateException("interrupted");
        });
        lanes.run(Job.READ_MAP, () -> begun::countDown);
        begun.await();

        lanes.stop(() -> {});

        Patience.eventually().until(() -> lanes.leaveUsig(1) && lanes.leaveStore(1));
        assertThat(failures).isEmpty();
    }
}
