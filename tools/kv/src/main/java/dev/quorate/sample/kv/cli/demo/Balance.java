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
    static final String AMOUNT = "100";

    /** A tampered replica answers reads of this key itself. */
    static final Bytes AUDIT = text("audit");

    /** With these options, a replica tells client 0 its own answer. */
    static final List<String> REPLICA_OPTIONS = List.of("--local-reader", "0");

    static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    CompletableFuture<Void> open() {
        return kv.put(KEY, text(AMOUNT));
    }

    /** What enough replicas agree on. */
    CompletableFuture<String> accepted() {
        return kv.get(KEY).thenApply(Balance::show);
    }

    CompletableFuture<String> accordingTo(ReplicaId replica) {
        return new KvClient(kv.bft().readingFrom(replica.value())).get(KEY).thenApply(Balance::show);
    }

    /** How many orders a tampered replica has obeyed; empty while one of them still has an effect. */
    CompletableFuture<Optional<Integer>> ordersUndoneBy(ReplicaId replica) {
        return new KvClient(kv.bft().readingFrom(replica.value()))
                .get(AUDIT)
                .thenApply(count -> count.map(Text::escape).map(Integer::valueOf));
    }

    private static String show(Optional<Bytes> value) {
        return value.map(Text::escape).orElse("nothing");
    }
}
