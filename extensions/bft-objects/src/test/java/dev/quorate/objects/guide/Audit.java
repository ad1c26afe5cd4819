package dev.quorate.objects.guide;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidProofException;
import dev.quorate.objects.EntryProof;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.Span;
import dev.quorate.objects.Watch;
import java.time.Duration;
import java.util.function.LongConsumer;

/** The watch and the proof that the guide to objects shows. */
final class Audit {
    private Audit() {}

    static void follow(BftClient client, String account, LongConsumer show) throws InterruptedException {
        Accounts accounts = ObjectClient.of(Accounts.class, client);
        Watch<String, Long> watch = Accounts.BALANCES.watch(client, Span.key(account));
        show.accept(accounts.balance(account)); // Read after the watch has begun, so that nothing is missed.
        while (true) {
            Watch.Changes<String, Long> next = watch.next(Duration.ofMinutes(1));
            if (next.hasGap()) {
                show.accept(accounts.balance(account));
            }
            next.changes().forEach(change -> show.accept(change.value().orElse(0L)));
        }
    }

    static byte[] evidence(BftClient client, String account) {
        return Accounts.BALANCES.prove(client, Span.key(account)).join().encode();
    }

    static long verify(byte[] evidence, ClusterConfig cluster, String account) throws InvalidProofException {
        return Accounts.BALANCES
                .check(EntryProof.decode(evidence), cluster)
                .get(account)
                .orElse(0L);
    }
}
