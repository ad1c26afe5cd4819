package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.Limit;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.evolution.KnownAs;
import dev.quorate.objects.evolution.Migrating;
import dev.quorate.objects.evolution.SinceVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A rolling upgrade by the rules of docs/build/evolving.md. docs/build/upgrade-testing.md quotes it. */
class UpgradingGuideTest {
    /** The code that is deployed. */
    static final class Version0 {
        @KnownAs("Accounts")
        interface FirstAccounts {
            long deposit(String account, long cents);
        }

        static final class FirstLedger implements FirstAccounts {
            private final StoredMap<String, Long> balances = new StoredMap<>();

            @Override
            public long deposit(String account, long cents) {
                long balance = balances.get(account).orElse(0L) + cents;
                balances.put(account, balance);
                return balance;
            }
        }
    }

    interface Accounts {
        long deposit(String account, long cents);

        @SinceVersion(1)
        long total();
    }

    static final class Ledger implements Accounts, Migrating {
        private final StoredMap<String, Long> balances = new StoredMap<>();
        private final StoredValue<Long> total = new StoredValue<>();
        private final Agreed agreed;

        Ledger(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public long deposit(String account, long cents) {
            if (agreed.serviceVersion() >= 1) {
                total.set(total() + cents);
            }
            long balance = balances.get(account).orElse(0L) + cents;
            balances.put(account, balance);
            return balance;
        }

        @Override
        public long total() {
            return total.get().orElse(0L);
        }

        @Override
        public void migrateToVersion(int version) {
            total.set(balances.values(Span.all()).mapToLong(Long::longValue).sum());
        }
    }

    static ObjectService newCode() {
        return ObjectService.of(Accounts.class, Ledger::new).serviceVersions(0, 1);
    }

    private static ObjectService oldCode() {
        return ObjectService.of(Version0.FirstAccounts.class, Version0.FirstLedger::new);
    }

    @Test
    void theNewCodeTakesOverWithoutAStop() {
        try (TestCluster cluster = TestCluster.of(UpgradingGuideTest::oldCode).open()) {
            Accounts accounts = ObjectClient.of(Accounts.class, cluster.client(0));
            accounts.deposit("ann", 100);

            cluster.upgradeInTurn(UpgradingGuideTest::newCode);
            accounts.deposit("bob", 20);
            cluster.change(ClusterChange::raiseServiceVersion);

            accounts.deposit("ann", 3);
            assertThat(accounts.total()).isEqualTo(123);
        }
    }

    /** Two replicas of each kind: without equal refusals and states, there would be no checkpoint, and so no change. */
    @Test
    @Tag("long")
    void oldAndNewCodeAgreeWhileTheOldVersionIsInForce() {
        try (TestCluster cluster =
                TestCluster.of(UpgradingGuideTest::oldCode).manualStart().open()) {
            for (int number = 0; number < 4; number++) {
                cluster.start(number, number < 2 ? oldCode() : newCode());
            }
            Accounts accounts = ObjectClient.of(Accounts.class, cluster.client(0));
            accounts.deposit("ann", 100);

            assertThatThrownBy(accounts::total).hasMessageContaining("no such method");

            assertThat(cluster.change(change -> change.limit(Limit.PIPELINE_DEPTH, 4))
                            .epoch()
                            .number())
                    .isEqualTo(1);
        }
    }
}
