package dev.quorate.transport.channel;

import dev.quorate.crypto.threads.Schedulers;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Resolves each host name on its own thread, because the JDK's lookup blocks for as long as a possibly faulty name
 * server takes. If that fails or is slow, the last answer stands in: keys prove who answers, so an outdated address does no harm.
 * Thread-safe.
 */
final class Resolver {
    /** One for the process, so that a new client or epoch knows the addresses, too. */
    static final Resolver SHARED = new Resolver(Resolver::lookUp);

    private static final long PATIENCE_MILLIS = 1000;

    private final Function<String, InetAddress[]> platform;
    /** Only for names in configurations. */
    private final Map<String, InetAddress[]> lastAnswers = new ConcurrentHashMap<>();
    /** One for each name, so that a silent name server does not cost a thread for each attempt. */
    private final Map<String, CompletableFuture<InetAddress[]>> lookups = new ConcurrentHashMap<>();

    /** Replaces the JDK's lookup, for tests. */
    Resolver(Function<String, InetAddress[]> platform) {
        this.platform = platform;
    }

    static boolean isAddress(String host) {
        return NetUtil.createByteArrayFromIpAddressString(host) != null;
    }

    /** All addresses of a host, at least one. Completes at once for an address, and on another thread for a name. */
    CompletableFuture<List<InetSocketAddress>> resolve(String host, int port, ScheduledExecutorService timer) {
        if (isAddress(host)) {
            return CompletableFuture.completedFuture(List.of(new InetSocketAddress(host, port)));
        }
        CompletableFuture<InetAddress[]> answer =
                lookups.compute(host, (name, last) -> last == null || last.isDone() ? begin(name) : last);
        InetAddress[] known = lastAnswers.get(host);
        if (known != null) {
            CompletableFuture<InetAddress[]> inTime = answer.exceptionally(failure -> known);
            Future<?> late = timer.schedule(() -> inTime.complete(known), PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
            answer = inTime.whenComplete((found, never) -> late.cancel(false));
        }
        return answer.thenApply(found -> Stream.of(found)
                .map(address -> new InetSocketAddress(address, port))
                .toList());
    }

    /** An answer that comes too late for one attempt serves the next. */
    private CompletableFuture<InetAddress[]> begin(String host) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        InetAddress[] found = platform.apply(host);
                        lastAnswers.put(host, found);
                        return found;
                    },
                    lookup -> Schedulers.runAside("quorate-lookup", lookup));
        } catch (OutOfMemoryError e) {
            return CompletableFuture.failedFuture(e); // The process has no thread to spare now.
        }
    }

    private static InetAddress[] lookUp(String host) {
        try {
            return InetAddress.getAllByName(host);
        } catch (UnknownHostException e) {
            throw new CompletionException("unknown host " + host, e);
        }
    }
}
