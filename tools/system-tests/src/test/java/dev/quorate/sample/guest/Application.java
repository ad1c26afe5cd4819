package dev.quorate.sample.guest;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Replica;
import dev.quorate.objects.Span;
import dev.quorate.objects.tools.Lease;
import dev.quorate.objects.tools.Toolbox;
import dev.quorate.objects.tools.ToolboxRules;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Starts a replica and a client, does something beside them, and closes both. The arguments are the folder, and what to do. */
public final class Application {
    private static Object[] ballast;

    private Application() {}

    public static void main(String[] args) throws Exception {
        ClusterFolder folder = new ClusterFolder(Path.of(args[0]));
        try (Replica replica = start(folder);
                BftClient client = folder.connect(0)) {
            Toolbox tools = Toolbox.of(client, "guest");
            tools.counters().add("calls", 1);
            switch (args[1]) {
                case "blocks-pools" -> keepLeaseBesideBlockedPools(tools);
                case "fills-heap" -> outliveFullHeap(folder, replica);
                default -> work(tools);
            }
        }
        System.out.println("done");
    }

    private static Replica start(ClusterFolder folder) throws IOException {
        return folder.start(0, Toolbox.service(ToolboxRules.forNewCluster().openToAll()));
    }

    /** Signs often enough to load native signatures. */
    private static void work(Toolbox tools) throws InterruptedException {
        var _ = Span.key("a key of one of Java's classes");
        try (Lease lease = tools.lock("leader").acquire(Duration.ofHours(1)).keep()) {
            for (int i = 0; i < 100; i++) {
                tools.counters().add("calls", lease.fencing());
            }
        }
    }

    private static void keepLeaseBesideBlockedPools(Toolbox tools) throws InterruptedException {
        Semaphore never = new Semaphore(0);
        for (int i = 0; i < ForkJoinPool.getCommonPoolParallelism(); i++) {
            ForkJoinPool.commonPool().execute(never::acquireUninterruptibly);
        }
        CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(never::acquireUninterruptibly);
        Duration duration = Duration.ofSeconds(9);
        try (Lease lease = tools.lock("leader").acquire(duration).keep()) {
            Patience.eventually().during(duration.plusSeconds(1)).until(lease::isHeld);
        }
    }

    /** Whichever thread meets the error, the replica works or stops, and can be started again. */
    private static void outliveFullHeap(ClusterFolder folder, Replica replica) throws Exception {
        fillHeapForAMoment();
        Patience.eventually()
                .until(() -> !replica.isRunning() || replica.status().health().isReady());
        replica.close();
        try (Replica again = start(folder);
                BftClient client = folder.connect(0)) {
            Toolbox.of(client, "guest").counters().add("calls", again.id().value());
        }
    }

    private static void fillHeapForAMoment() throws InterruptedException {
        TimeUnit.SECONDS.sleep(4); // A class that is first needed while the heap is full can never be used.
        for (int length = 1 << 12; length > 0; ) {
            try {
                Object[] more = new Object[length];
                more[0] = ballast;
                ballast = more;
            } catch (OutOfMemoryError e) {
                length /= 16;
            }
        }
        TimeUnit.SECONDS.sleep(2);
        ballast = null;
    }
}
