package dev.quorate.transport.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ResolverTest {
    @Test
    void aStuckLookupDoesNotBlockOthers() {
        InetAddress here = InetAddress.getLoopbackAddress();
        CompletableFuture<InetAddress> answer = new CompletableFuture<>();
        Resolver resolver =
                new Resolver(host -> new InetAddress[] {host.equals("silent.example") ? answer.join() : here});
        CompletableFuture<List<InetSocketAddress>> silent = resolver.resolve("silent.example", 1);
        assertThat(resolver.resolve("quick.example", 2).join()).containsExactly(new InetSocketAddress(here, 2));
        assertThat(silent).isNotDone();
        answer.complete(here);
        assertThat(silent.join()).containsExactly(new InetSocketAddress(here, 1));
    }
}
