package dev.quorate.usig;

import dev.quorate.crypto.Plugins;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;

/**
 * One kind of USIG, found through {@link java.util.ServiceLoader} by its name in the cluster configuration. It has a public
 * constructor without parameters. Thread-safe.
 *
 * <p>Unknown settings and invalid values cause an {@link IllegalArgumentException} in every method that takes a
 * context.
 */
public interface UsigProvider {
    /** Unique and stable, as {@link UsigIdentity#provider()} has it: it is written into configurations. */
    String name();

    /**
     * Makes the USIG of one replica, at counter 0 of {@code epoch}, and returns its identity for the other replicas.
     *
     * @param epoch 0 for a replica of a new cluster; higher than any that the cluster has accepted for this replica, if
     *     it lost its USIG's directory: see {@link #renewOrInit}
     * @throws UsigStateException if there is one already
     */
    UsigIdentity init(UsigContext context, long epoch) throws IOException;

    /**
     * Makes the USIGs of a new cluster, one for each context, in epoch 0. A provider whose USIGs share a secret makes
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
     * Throws away the counter, in whatever state it is, and begins {@code epoch} with a new identity. Identifiers
     * issued earlier stay valid until the others have accepted that identity.
     *
     * @param epoch higher than any that the cluster has accepted for this replica
     * @throws IllegalArgumentException if the USIG has reached {@code epoch} already
     * @throws UsigStateException with the reason {@code NOT_INITIALISED} if there is no USIG, unless this method makes one
     */
    UsigIdentity renew(UsigContext context, long epoch) throws IOException;

    /** What a replica does to rejoin: {@link #renew}, or {@link #init} if the provider finds no USIG, as after a lost disk. */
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
     * Like {@link #renewOrInit}, for an operator's command that makes a USIG for a change of the cluster. A replica never calls this.
     * Override it if such a command may work on the directory while the USIG's process is not running.
     */
    default UsigIdentity renewForChange(UsigContext context, long epoch) throws IOException {
        return renewOrInit(this, context, epoch);
    }

    /**
     * Opens a USIG for the only caller that may use it.
     *
     * @param known what the replica's synced log knows; empty if it has never recorded a counter
     * @throws UsigStateException if the USIG cannot be trusted to resume where it stopped. It never starts over by
     *     itself
     */
    Usig open(UsigContext context, Optional<KnownCounter> known) throws IOException;

    /**
     * A verifier for identifiers of {@code identity}, which may be that of any replica.
     *
     * @param context the verifying replica's own: a provider with shared secrets finds them there
     * @throws IllegalArgumentException if the identity is not a valid one of this kind, or its attestation is not enough
     */
    UsigVerifier verifier(UsigContext context, UsigIdentity identity) throws IOException;

    /**
     * Whether a replica that has lost its memory may continue as {@code now}, an identity that it presents itself. A
     * provider that protects against compromised replicas has to make sure that this is a trusted counter, too, and not
     * a key that the replica made.
     *
     * <p>All replicas have to decide alike: this depends on the identities and the settings alone. False, never an exception,
     * for anything malformed.
     *
     * @param context the verifying replica's own
     * @param before what the cluster's configuration has for that replica; any number of epochs may have begun since
     * @param now of a later epoch
     */
    default boolean mayFollow(UsigContext context, UsigIdentity before, UsigIdentity now) {
        return true;
    }

    /** The settings that administrators may change in a running cluster. An open USIG gets them through {@link Usig#reconfigure}. */
    default List<String> changeableSettings() {
        return List.of();
    }

    /**
     * What a party has to know before it accepts these settings, such as how long the device lasts, as lines for people. It names the
     * device if the directory has a USIG. The directory need not exist, and the device is not asked.
     *
     * @throws IllegalArgumentException if {@link #open} would refuse the settings. Commands then make no change that would stop the replicas
     */
    default List<String> describe(UsigContext context) throws IOException {
        return List.of();
    }

    /**
     * Present if each USIG of this kind is in a device of its replica's machine, and can prove that to other parties. The
     * operator's commands then make such a USIG only on that machine.
     */
    default Optional<UsigEnrolment> enrolment() {
        return Optional.empty();
    }

    /**
     * Deletes for good what a USIG keeps outside its directory, and the files that refer to it. The default deletes nothing.
     *
     * @return a line for people about each thing that was deleted; empty if the USIG keeps nothing outside its directory
     * @throws UsigStateException if the USIG is open
     */
    default List<String> remove(UsigContext context) throws IOException {
        return List.of();
    }

    /**
     * The provider of that name.
     *
     * @throws IllegalArgumentException that lists the known ones if there is none; also if there are two, or one on the
     *     class path cannot be loaded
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
        return found.get(0);
    }
}
