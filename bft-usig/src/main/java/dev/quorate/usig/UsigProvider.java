package dev.quorate.usig;

import dev.quorate.crypto.plugin.Plugins;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.stream.Stream;

/**
 * One kind of USIG, found through {@link java.util.ServiceLoader} by its name in the cluster configuration. It must have a public
 * no-argument constructor. Thread-safe.
 *
 * <p>Unknown settings and invalid values cause an {@link IllegalArgumentException} in every method that takes a
 * context.
 */
public interface UsigProvider {
    /**
     * Returns the provider's name, in the format of {@link UsigIdentity#provider()}. It must be unique and stable, because
     * configurations contain it.
     */
    String name();

    /**
     * Creates the USIG of one replica, at counter 0 of {@code epoch}, and returns its identity for the other replicas.
     *
     * @param epoch 0 for a replica of a new cluster; higher than any that the cluster has accepted for this replica, if
     *     it lost its USIG's directory: see {@link #renewOrInit}
     * @throws UsigStateException if a USIG already exists
     */
    UsigIdentity init(UsigContext context, long epoch) throws IOException;

    /**
     * Creates the USIGs of a new cluster, one for each context, in generation 0. A provider whose USIGs share a secret generates
     * it here; to add a replica later, such a provider documents which file to copy first.
     */
    default List<UsigIdentity> initAll(List<UsigContext> contexts) throws IOException {
        List<UsigIdentity> identities = new ArrayList<>();
        for (UsigContext context : contexts) {
            identities.add(init(context, 0));
        }
        return identities;
    }

    /**
     * Discards the counter, whatever its state, and begins {@code epoch} with a new identity. Identifiers issued earlier stay
     * valid until the others have accepted that identity.
     *
     * @param epoch higher than any that the cluster has accepted for this replica
     * @throws IllegalArgumentException if the USIG has reached {@code epoch} already
     * @throws UsigStateException with the reason {@code NOT_INITIALISED} if there is no USIG, unless this method creates one
     */
    UsigIdentity renew(UsigContext context, long epoch) throws IOException;

    /**
     * Prepares the USIG for a rejoin by calling {@link #renew}, or {@link #init} if the provider finds no USIG, as after a lost
     * disk.
     */
    static UsigIdentity renewOrInit(UsigProvider provider, UsigContext context, long epoch) throws IOException {
        try {
            return provider.renew(context, epoch);
        } catch (UsigStateException e) {
            if (e.reason() != UsigStateException.Reason.NOT_INITIALISED) {
                throw e;
            }
            return provider.init(context, epoch);
        }
    }

    /**
     * Like {@link #renewOrInit}, for an operator's command that creates a USIG for a reconfiguration. A replica never calls this.
     * Override it if such a command may work on the directory while the USIG's process is not running.
     */
    default UsigIdentity renewForChange(UsigContext context, long epoch) throws IOException {
        return renewOrInit(this, context, epoch);
    }

    /**
     * Opens a USIG for exclusive use by the caller.
     *
     * @param known what the replica's synced log knows; empty if it has never recorded a counter
     * @throws UsigStateException if the USIG cannot be trusted to resume where it stopped. It never starts over by
     *     itself
     */
    Usig open(UsigContext context, Optional<KnownCounter> known) throws IOException;

    /**
     * Creates a verifier for identifiers of {@code identity}, which may be that of any replica.
     *
     * @param context the verifying replica's context, in which a provider finds any shared secrets
     * @throws IllegalArgumentException if the identity is not a valid one of this kind, or its attestation is insufficient
     */
    UsigVerifier verifier(UsigContext context, UsigIdentity identity) throws IOException;

    /**
     * Returns whether a replica that has lost its store may continue as {@code now}, an identity that it presents itself. A
     * provider that protects against compromised replicas has to make sure that this is a trusted counter, too, and not a key
     * that the replica generated.
     *
     * <p>All replicas must reach the same verdict, so it may depend only on the identities and the settings, never on the context's replica. Malformed input
     * yields false, never an exception.
     *
     * @param context the verifying replica's context
     * @param before that replica's identity in the cluster's configuration; any number of generations may have begun since
     * @param now an identity of a later generation
     */
    boolean mayFollow(UsigContext context, UsigIdentity before, UsigIdentity now);

    /**
     * Returns the settings that administrators may change in a running cluster. An open USIG gets them through
     * {@link Usig#reconfigure}.
     */
    default List<String> changeableSettings() {
        return List.of();
    }

    /**
     * Describes what a party should know before it accepts these settings, such as how long the device lasts, in human-readable
     * lines. It names the device if the directory has a USIG. The directory need not exist, and the device is not contacted.
     *
     * @throws IllegalArgumentException if {@link #open} would refuse the settings. Commands then reject a reconfiguration that
     *     would stop the replicas
     */
    default List<String> describe(UsigContext context) throws IOException {
        return List.of();
    }

    /**
     * Returns the enrolment procedure if each USIG of this kind is in a device of its replica's machine, and can prove that to
     * other parties. The operator's commands then create such a USIG only on that machine.
     */
    default Optional<UsigEnrolment> enrolment() {
        return Optional.empty();
    }

    /**
     * Permanently deletes what a USIG keeps outside its directory, and the files that refer to it. The default deletes nothing.
     * The command {@code usig remove} calls this, even if the directory is lost, and so does a command that discards a new USIG.
     *
     * @return a human-readable line for each deleted item; empty if the USIG keeps nothing outside its directory
     * @throws UsigStateException if the USIG is open
     */
    default List<String> remove(UsigContext context) throws IOException {
        return List.of();
    }

    /**
     * Returns the provider with the given name.
     *
     * @throws IllegalArgumentException if there is none, in which case the message lists the known providers; also if there are
     *     two, one on the class path cannot be loaded, or this one lacks {@link #mayFollow}
     */
    static UsigProvider named(String name) {
        List<String> known = new ArrayList<>();
        List<UsigProvider> found = new ArrayList<>();
        try {
            Plugins.of(UsigProvider.class).forEach(provider -> {
                known.add(provider.name());
                if (provider.name().equals(name)) {
                    found.add(provider);
                }
            });
        } catch (ServiceConfigurationError e) {
            throw new IllegalArgumentException(
                    "a USIG provider on the class path cannot be loaded: " + e.getMessage(), e);
        }
        if (found.size() > 1) {
            throw new IllegalArgumentException("two USIG providers on the class path have the name '" + name + "': "
                    + found.get(0).getClass().getName() + " and "
                    + found.get(1).getClass().getName());
        }
        if (found.isEmpty()) {
            throw new IllegalArgumentException("no USIG provider on the class path has the name '" + name + "'; known: "
                    + String.join(", ", known) + ". Is the provider's jar on the class path?");
        }
        Class<?> type = found.get(0).getClass();
        // Up to 1.0 the method had a default, so a provider may have been compiled without it.
        if (Stream.of(type.getMethods())
                .anyMatch(
                        method -> method.getName().equals("mayFollow") && Modifier.isAbstract(method.getModifiers()))) {
            throw new IllegalArgumentException(
                    "the USIG provider " + type.getName() + " must implement mayFollow. 'return true' keeps"
                            + " the rule of Quorate 1.0, which accepts any new key; a stricter rule must reach all replicas together");
        }
        return found.get(0);
    }
}
