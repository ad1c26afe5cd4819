package dev.quorate.core.config;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Versions;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Checks that the members of a configuration can be told apart. Each method throws {@link IllegalArgumentException}. */
public final class MemberRules {
    /** Without capitals and other scripts, so that a name has one spelling, and needs no escapes. */
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,63}");

    private MemberRules() {}

    public static void requireName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "a client's name has 1 to 64 of a-z, 0-9 and hyphens, and does not begin with a hyphen");
        }
    }

    public static void requireDistinctNames(List<ClientInfo> clients, Versions versions) {
        Set<String> names = new LinkedHashSet<>();
        clients.stream().flatMap(client -> client.name().stream()).forEach(name -> {
            if (!versions.has(Versions.Feature.CLIENT_NAMES)) {
                throw new IllegalArgumentException("a client's name needs level 4: raise the level first");
            } else if (!names.add(name)) {
                throw new IllegalArgumentException(
                        "two clients have the name " + name + ": rename one, or remove its name");
            }
        });
    }

    public static void requireDistinct(SignatureScheme scheme, List<ReplicaInfo> replicas, List<ClientInfo> clients) {
        Set<PublicKey> keys = new LinkedHashSet<>();
        Set<Integer> numbers = new LinkedHashSet<>();
        for (int i = 0; i < replicas.size(); i++) {
            ReplicaInfo replica = replicas.get(i);
            if (replica.id().value() != i) {
                throw new IllegalArgumentException(
                        "replica ids have to be 0, 1, 2, … in this order; found " + replica.id() + " at place " + i);
            }
            if (!numbers.add(replica.number())) {
                throw new IllegalArgumentException("two replicas have the number " + replica.number());
            }
            requireUsable(scheme, replica.key(), replica.id().toString(), keys);
        }
        Set<ClientId> ids = new LinkedHashSet<>();
        for (ClientInfo client : clients) {
            if (!ids.add(client.id())) {
                throw new IllegalArgumentException(client.id() + " appears twice");
            }
            requireUsable(scheme, client.key(), client.id().toString(), keys);
        }
    }

    private static void requireUsable(SignatureScheme scheme, PublicKey key, String owner, Set<PublicKey> keys) {
        if (!keys.add(key)) {
            throw new IllegalArgumentException(owner + " has the same key as another member");
        }
        try {
            scheme.verifier(key);
        } catch (InvalidKeyException e) {
            throw new IllegalArgumentException(owner + ": " + e.getMessage(), e);
        }
    }
}
