package dev.quorate.monitor;

import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigBudget;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigVerifier;
import dev.quorate.usig.software.Ed25519UsigProvider;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.Optional;

/** A software USIG that always reports the same budget. */
public final class RationedUsigProvider implements UsigProvider {
    static final String NAME = "rationed";

    private final UsigProvider software = new Ed25519UsigProvider();

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public UsigIdentity init(UsigContext context, long epoch) throws IOException {
        return renamed(software.init(context, epoch), NAME);
    }

    @Override
    public boolean mayFollow(UsigContext context, UsigIdentity before, UsigIdentity now) {
        return true;
    }

    @Override
    public UsigIdentity renew(UsigContext context, long epoch) throws IOException {
        return renamed(software.renew(context, epoch), NAME);
    }

    @Override
    public Usig open(UsigContext context, Optional<KnownCounter> known) throws IOException {
        Usig usig = software.open(context, known);
        return (Usig) Proxy.newProxyInstance(
                Usig.class.getClassLoader(),
                new Class<?>[] {Usig.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "identity" -> renamed(usig.identity(), NAME);
                    case "budget" -> Optional.of(new UsigBudget(-7, 5000, 1000));
                    default -> method.invoke(usig, arguments);
                });
    }

    @Override
    public UsigVerifier verifier(UsigContext context, UsigIdentity identity) throws IOException {
        return software.verifier(context, renamed(identity, software.name()));
    }

    private static UsigIdentity renamed(UsigIdentity identity, String provider) {
        return new UsigIdentity(provider, identity.epoch(), identity.key(), identity.attestation());
    }
}
