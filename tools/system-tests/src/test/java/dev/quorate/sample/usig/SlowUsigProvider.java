package dev.quorate.sample.usig;

import dev.quorate.crypto.Digest;
import dev.quorate.usig.IssuedUi;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigDurability;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigVerifier;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The provider {@code slow}: another provider, with a delay added to each UI. Like a provider written before USIGs could
 * declare their cost, it overrides none of the default methods of {@link Usig}.
 *
 * <p>The delay is the setting {@code delayMillis}, or else the environment variable {@code SLOW_USIG_MILLIS}, or else 200. The
 * variable {@code SLOW_USIG_WRAPS} names the other provider, which gets all other settings. The default is {@code ed25519}
 * with a synced counter. For a measurement, put this module's {@code target/test-classes} into {@code KV_CLASSPATH}.
 */
public final class SlowUsigProvider implements UsigProvider {
    static final String NAME = "slow";
    static final String DELAY = "delayMillis";

    private static final String WRAPPED = System.getenv().getOrDefault("SLOW_USIG_WRAPS", "ed25519");
    private static final String DEFAULT_DELAY = System.getenv().getOrDefault("SLOW_USIG_MILLIS", "200");

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public UsigIdentity init(UsigContext context, long epoch) throws IOException {
        return renamed(wrapped().init(inner(context), epoch), NAME);
    }

    @Override
    public List<UsigIdentity> initAll(List<UsigContext> contexts) throws IOException {
        return wrapped().initAll(contexts.stream().map(SlowUsigProvider::inner).toList()).stream()
                .map(identity -> renamed(identity, NAME))
                .toList();
    }

    @Override
    public UsigIdentity renew(UsigContext context, long epoch) throws IOException {
        return renamed(wrapped().renew(inner(context), epoch), NAME);
    }

    @Override
    public Usig open(UsigContext context, Optional<KnownCounter> known) throws IOException {
        long delayMillis = Long.parseLong(context.setting(DELAY, DEFAULT_DELAY));
        return new SlowUsig(wrapped().open(inner(context), known), Brake.of(context.directory()), delayMillis);
    }

    @Override
    public UsigVerifier verifier(UsigContext context, UsigIdentity identity) throws IOException {
        UsigProvider wrapped = wrapped();
        return wrapped.verifier(inner(context), renamed(identity, wrapped.name()));
    }

    @Override
    public boolean mayFollow(UsigContext context, UsigIdentity before, UsigIdentity now) {
        UsigProvider wrapped = wrapped();
        return wrapped.mayFollow(inner(context), renamed(before, wrapped.name()), renamed(now, wrapped.name()));
    }

    private static UsigProvider wrapped() {
        return UsigProvider.named(WRAPPED);
    }

    private static UsigContext inner(UsigContext context) {
        Map<String, String> settings = new TreeMap<>(context.settings());
        settings.remove(DELAY);
        if (WRAPPED.equals("ed25519")) {
            settings.putIfAbsent("counter", "synced");
        }
        return new UsigContext(context.directory(), settings);
    }

    private static UsigIdentity renamed(UsigIdentity identity, String provider) {
        return new UsigIdentity(provider, identity.epoch(), identity.key(), identity.attestation());
    }

    private record SlowUsig(Usig wrapped, Brake brake, long delayMillis) implements Usig {
        @Override
        public UniqueIdentifier createUi(Digest message) throws IOException {
            brake.apply(delayMillis);
            return wrapped.createUi(message);
        }

        @Override
        public UsigIdentity identity() {
            return renamed(wrapped.identity(), NAME);
        }

        @Override
        public UsigDurability durability() {
            return wrapped.durability();
        }

        @Override
        public long lastCounter() {
            return wrapped.lastCounter();
        }

        @Override
        public List<IssuedUi> certificatesAfter(long counter) throws IOException {
            return wrapped.certificatesAfter(counter);
        }

        @Override
        public void confirm(long counter) throws IOException {
            wrapped.confirm(counter);
        }

        @Override
        public long lastConfirmed() {
            return wrapped.lastConfirmed();
        }

        @Override
        public int maxUnconfirmed() {
            return wrapped.maxUnconfirmed();
        }

        @Override
        public void close() throws IOException {
            wrapped.close();
        }
    }
}
