package dev.quorate.transport.channel;

import dev.quorate.crypto.Schedulers;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Resolves each host name on its own thread, because the JDK's lookup blocks for as long as a possibly faulty name
 * server takes. Thread-safe.
 */
final class Resolver {
    private final Function<String, InetAddress[]> platform;

    Resolver() {
        this(Resolver::lookUp);
    }

    /** Replaces the JDK's lookup, for tests. */
    Resolver(Function<String, InetAddress[]> platform) {
        this.platform = platform;
    }

    static boolean isAddress(String host) {
        return NetUtil.createByteArrayFromIpAddressString(host) != null;
    }

    /** All addresses of a host, at least one. Completes at once for an address, and on a thread of its own for a name. */
    CompletableFuture<List<InetSocketAddress>> resolve(String host, int port) {
        if (isAddress(host)) {
            return CompletableFuture.completedFuture(List.of(new InetSocketAddress(host, port)));
        }
        try {
            return CompletableFuture.supplyAsync(
                    () -> Stream.of(platform.apply(host))
                            .map(address -> new InetSocketAddress(address, port))
                            .toList(),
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
