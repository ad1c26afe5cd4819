package dev.quorate.project.soak;

import dev.quorate.objects.Entries;
import dev.quorate.objects.ReadOnly;
import java.util.Random;

/** The soak's application. Each write takes the next line of a log, and returns its number. */
public interface Bank {
    Entries<Long, String> LOG = Entries.ofMap(Bank.class, "log", Long.class, String.class);
    Entries<Integer, Long> BALANCES = Entries.ofMap(Bank.class, "balances", Integer.class, Long.class);

    /** The trace depends on all calls, their order, and their agreed time and randomness */
    record Summary(long money, long lines, long holds, long trace) {}

    record Statement(long line, String pages) {}

    long transfer(String id, int from, int to, int cents);

    /** Sets money aside until a timer returns it. */
    long hold(String id, int account, int cents, int millis);

    /** Overwrites a large value, and returns a {@link #text} of the given length. */
    Statement file(String id, String scan, int length);

    @ReadOnly
    Summary summary();

    @ReadOnly
    String document(int length);

    static String text(int length) {
        return new Random(length)
                .ints(length, 'a', 'z')
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }
}
