package dev.quorate.sample.kv.replay;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Replica;
import dev.quorate.objects.Agreed;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredTimers;
import dev.quorate.objects.evolution.Migrating;
import dev.quorate.objects.journal.JournalRules;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** A service that uses every agreed value, and credits a transfer to oneself unless it is corrected. */
public interface Bank {
    long transfer(String from, String to, long cents);

    /** Pays a random bonus now, and another from a timer. */
    void reward(String account, Duration delay);

    void fillVault(int firstBox, int boxes);

    @ReadOnly
    long balance(String account);

    /** Describes the balances, the plain field and the timers. */
    @ReadOnly
    String summary();

    static ObjectService service(boolean isCorrected) {
        return ObjectService.of(Bank.class, agreed -> new Books(agreed, isCorrected))
                .serviceVersions(0, 1)
                .withJournal(JournalRules.since(0)
                        .keptFor(Duration.ofDays(30))
                        .bytesPerClient(1L << 30)
                        .readableBy(client -> true));
    }

    /** Runs a replica until its input ends: {@code Bank DIR NUMBER}. */
    static void main(String[] args) throws IOException {
        Replica replica = new ClusterFolder(Path.of(args[0])).start(Integer.parseInt(args[1]), service(false));
        System.in.transferTo(OutputStream.nullOutputStream());
        replica.close();
    }

    final class Books implements Bank, Migrating {
        private final StoredMap<String, Long> balances = new StoredMap<>();
        private final StoredMap<Integer, byte[]> vault = new StoredMap<>();
        private final StoredTimers<String> bonuses = new StoredTimers<>(this::payBonus);
        private final Agreed agreed;
        private final transient boolean isCorrected;
        private long trace;

        Books(Agreed agreed, boolean isCorrected) {
            this.agreed = agreed;
            this.isCorrected = isCorrected;
        }

        @Override
        public long transfer(String from, String to, long cents) {
            long credited = Math.addExact(balance(to), cents);
            balances.put(from, balance(from) - cents);
            balances.put(to, isCorrected ? balance(to) + cents : credited);
            return balance(to);
        }

        @Override
        public void reward(String account, Duration delay) {
            payBonus(account);
            bonuses.set(account, agreed.time().plus(delay));
        }

        private void payBonus(String account) {
            balances.put(account, balance(account) + agreed.random().nextInt(1_000_000));
            trace = 31 * trace
                    + (agreed.time() + " " + agreed.position() + agreed.client() + agreed.clientName()
                                    + agreed.serviceVersion())
                            .hashCode();
        }

        @Override
        public void fillVault(int firstBox, int boxes) {
            for (int box = firstBox; box < firstBox + boxes; box++) {
                byte[] content = new byte[1000];
                agreed.random().nextBytes(content);
                trace = 31 * trace + vault.get(box).map(Arrays::hashCode).orElse(0);
                vault.put(box, content);
            }
        }

        @Override
        public long balance(String account) {
            return balances.get(account).orElse(0L);
        }

        @Override
        public String summary() {
            return List.of(balance("ann"), balance("bob"), balance("cy"), vault.size(), trace) + ", timers: "
                    + bonuses.size();
        }

        @Override
        public void migrateToVersion(int version) {
            balances.put("ann", Math.multiplyExact(balance("ann"), 100));
        }
    }
}
