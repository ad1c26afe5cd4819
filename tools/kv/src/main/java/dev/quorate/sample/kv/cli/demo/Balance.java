package dev.quorate.sample.kv.cli.demo;

import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.Text;
import dev.quorate.sample.kv.KvClient;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The entry about which a {@link TamperedReplica} lies, as client 0 sees it. */
record Balance(KvClient kv) {
    static final Bytes KEY = text("balance of alice");

    /** With these options, a replica tells client 0 its own answer. */
    static final List<String> REPLICA_OPTIONS = List.of("--local-reader", "0");

    static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    CompletableFuture<Void> open() {
        return kv.put(KEY, text("100"));
    }

    /** What enough replicas agree on. */
    CompletableFuture<String> accepted() {
        return kv.get(KEY).thenApply(Balance::show);
    }

    CompletableFuture<String> accordingTo(ReplicaId replica) {
        return new KvClient(kv.bft().readingFrom(replica.value())).get(KEY).thenApply(Balance::show);
    }

    private static String show(Optional<Bytes> value) {
        return value.map(Text::escape).orElse("nothing");
    }
}
