package dev.quorate.benchmark.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The CPU time and memory of a system's servers, round by round. All time since its creation counts, so background work does too. */
public final class Meter {
    private static final class Account {
        final Member member;
        final List<Long> nanosByRound = new ArrayList<>();
        Member.Usage last;

        Account(Member member, Member.Usage first) {
            this.member = member;
            this.last = first;
        }

        long nanos() {
            return nanosByRound.stream().mapToLong(Long::longValue).sum();
        }
    }

    private final Servers servers;
    private final List<Account> accounts = new ArrayList<>();
    private long residentBytes;

    public Meter(Servers servers) throws IOException {
        this.servers = servers;
        for (Member member : servers.members()) {
            accounts.add(new Account(member, servers.usageOf(member)));
        }
    }

    public void endRound() throws IOException {
        for (Account account : accounts) {
            Member.Usage now = servers.usageOf(account.member);
            account.nanosByRound.add(now.nanosSince(account.last));
            account.last = now;
        }
    }

    public void sampleMemory() throws IOException {
        for (Member member : servers.members()) {
            residentBytes = Math.max(residentBytes, member.residentBytes());
        }
    }

    /** The CPU time in each round of the server that has used most in all rounds together. */
    public List<Long> nanosOfBusiest() {
        return List.copyOf(
                accounts.stream().max(Comparator.comparingLong(Account::nanos)).orElseThrow().nanosByRound);
    }

    public long nanosOfAll() {
        return accounts.stream().mapToLong(Account::nanos).sum();
    }

    /** The largest sample of any server. */
    public double residentMib() {
        return residentBytes / (double) (1 << 20);
    }
}
