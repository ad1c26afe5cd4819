package dev.quorate.objects;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A plain object as a user would write it. */
class Ledger implements Accounts {
    private final SortedMap<String, Account> accounts = new TreeMap<>();
    private final Agreed agreed;
    private long vault;

    private record Account(long cents, Instant lastDeposit) {}

    Ledger(Agreed agreed) {
        this.agreed = agreed;
    }

    @Override
    public long deposit(String account, long cents) {
        long balance = Math.addExact(balance(account).orElse(0L), cents);
        accounts.put(account, new Account(balance, agreed.time()));
        return balance;
    }

    @Override
    public void withdraw(String account, long cents) throws OverdrawnException, UnknownAccountException {
        Account from = accounts.get(account);
        if (from == null) {
            throw new UnknownAccountException("no account " + account);
        } else if (from.cents < cents) {
            throw new OverdrawnException(cents - from.cents);
        }
        accounts.put(account, new Account(from.cents - cents, from.lastDeposit));
    }

    @Override
    public long openVault() {
        vault = agreed.random().nextLong();
        return vault;
    }

    @Override
    public Optional<Long> balance(String account) {
        return Optional.ofNullable(accounts.get(account)).map(Account::cents);
    }

    @Override
    public Map<String, Long> all() {
        Map<String, Long> all = new TreeMap<>();
        accounts.forEach((name, account) -> all.put(name, account.cents));
        return all;
    }

    @Override
    public Optional<Instant> lastDeposit(String account) {
        return Optional.ofNullable(accounts.get(account)).map(Account::lastDeposit);
    }
}
