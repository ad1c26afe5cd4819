package dev.quorate.objects.journal;

import dev.quorate.core.ClientId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** The retention, quota and readers of a journal, for {@link dev.quorate.objects.ObjectService#withJournal}. Immutable. */
public final class JournalRules {
    private static final Duration LONGEST = Duration.ofDays(36_500);

    /** Part of the declarations and of replicated results, so it can never change. */
    private static final Duration LEAST_INHERITED = Duration.ofDays(30);

    private final int since;

    // Empty unless these rules name the bound.
    private final Optional<Duration> keptFor;
    private final OptionalLong bytesPerClient;

    private final Predicate<ClientId> readers;

    private JournalRules(
            int since, Optional<Duration> keptFor, OptionalLong bytesPerClient, Predicate<ClientId> readers) {
        this.since = since;
        this.keptFor = keptFor;
        this.bytesPerClient = bytesPerClient;
        this.readers = Objects.requireNonNull(readers, "readers");
        if (since < 0
                || bytesPerClient() < 1
                || keptFor().isNegative()
                || keptFor().compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(
                    "a journal needs a service version from 0 on, at least a byte for each client, and an age from 0 to 100 years");
        }
    }

    /**
     * Creates rules that apply from a service version on. A journal's first rules must set {@link #keptFor(Duration)} and
     * {@link #bytesPerClient(long)}. By default, there are no readers. See also {@link #after}.
     */
    public static JournalRules since(int serviceVersion) {
        return new JournalRules(serviceVersion, Optional.empty(), OptionalLong.empty(), client -> false);
    }

    /**
     * Returns these rules as they apply after earlier ones: a bound that they do not set explicitly
     * never shrinks.
     */
    public JournalRules after(JournalRules earlier) {
        return keptFor(keptFor.orElse(Collections.max(List.of(keptFor(), earlier.keptFor()))))
                .bytesPerClient(bytesPerClient.orElse(Math.max(bytesPerClient(), earlier.bytesPerClient())));
    }

    public int since() {
        return since;
    }

    /** Returns a copy that retains each entry for at least this long, in agreed time. */
    public JournalRules keptFor(Duration age) {
        return new JournalRules(since, Optional.of(age), bytesPerClient, readers);
    }

    /** Returns the retention. Later rules that do not set it keep entries {@linkplain #after as long as before}, and at least 30 days. */
    public Duration keptFor() {
        return keptFor.orElse(LEAST_INHERITED);
    }

    /**
     * Returns whether these rules set the retention themselves.
     *
     * @since 2.0
     */
    public boolean setsKeptFor() {
        return keptFor.isPresent();
    }

    /**
     * Returns a copy with this quota per client. A call is refused if its own bytes plus its client's entries exceed the quota.
     * The limit {@code journalMib} overrides it.
     */
    public JournalRules bytesPerClient(long bytes) {
        return new JournalRules(since, keptFor, OptionalLong.of(bytes), readers);
    }

    /**
     * Returns whether these rules set the quota themselves.
     *
     * @since 3.0
     */
    public boolean setsBytesPerClient() {
        return bytesPerClient.isPresent();
    }

    /** Returns the quota. Later rules that do not set it keep the {@linkplain #after earlier one}, and at least 1 GiB. */
    public long bytesPerClient() {
        return bytesPerClient.orElse(1 << 30);
    }

    /**
     * Returns a copy that lets the matching clients read the arguments and results of all clients' calls.
     *
     * @param clients the same at all replicas; must not use the objects
     */
    public JournalRules readableBy(Predicate<ClientId> clients) {
        return new JournalRules(since, keptFor, bytesPerClient, clients);
    }

    public boolean isReadableBy(ClientId client) {
        try {
            return readers.test(client);
        } catch (RuntimeException e) {
            return false; // Replicas also ask about ids that no client has.
        }
    }
}
