package dev.quorate.objects.tools;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The access rules and quotas of the {@link Toolbox}. Immutable.
 *
 * <pre>{@code
 * Toolbox.service(ToolboxRules.forNewCluster()
 *         .administrators(new ClientId(0))
 *         .reserve("", new ClientId(0))
 *         .reserve("billing/", new ClientId(1), new ClientId(2))
 *         .quota(new Quota(100_000, 64 << 20, 1000)));
 * }</pre>
 *
 * <p>The rules must either {@linkplain #reserve reserve} the empty prefix, or be {@link #openToAll}.
 *
 * <p>The rules are part of the service, so all replicas must run with the same ones. To change them, stop all replicas first.
 * The limit {@code toolboxQuotaPercent} scales the quotas of a running cluster.
 */
public final class ToolboxRules {
    private static final int MAX_PREFIX_LENGTH = 100;

    private final boolean isUpgrade;
    private final boolean isOpen;
    private final Set<Integer> administrators;
    private final Map<String, Set<Integer>> teams;
    private final Quota quota;
    private final Map<Integer, Quota> quotas;

    private ToolboxRules(
            boolean isUpgrade,
            boolean isOpen,
            Set<Integer> administrators,
            Map<String, Set<Integer>> teams,
            Quota quota,
            Map<Integer, Quota> quotas) {
        this.isUpgrade = isUpgrade;
        this.isOpen = isOpen;
        this.administrators = administrators;
        this.teams = teams;
        this.quota = Objects.requireNonNull(quota, "quota");
        this.quotas = quotas;
    }

    /**
     * Returns the default rules: no administrator, no reserved names, and {@link Quota#DEFAULT}. They apply from the first call.
     * Never use this on stores of the epochs version (see docs/operate/earlier-versions.md): the calls in their logs would be
     * refused.
     */
    public static ToolboxRules forNewCluster() {
        return new ToolboxRules(false, false, Set.of(), Map.of(), Quota.DEFAULT, Map.of());
    }

    /**
     * Returns the default rules for a cluster that may have run the Toolbox of the epochs version. Until the first call from a
     * current {@link Toolbox}, the replicas also execute that release's calls, to which no rules apply.
     */
    public static ToolboxRules forExistingCluster() {
        return new ToolboxRules(true, false, Set.of(), Map.of(), Quota.DEFAULT, Map.of());
    }

    /**
     * Sets the clients that may use, restrict and delete every object. They are unrelated to the cluster administrators, who sign
     * reconfigurations.
     */
    public ToolboxRules administrators(ClientId... clients) {
        return new ToolboxRules(isUpgrade, isOpen, numbers(clients), teams, quota, quotas);
    }

    /**
     * Reserves all names that begin with a prefix for a team of clients. Only they can create objects there, and use those that
     * are not restricted. The creator owns an object. If several prefixes match a name, the longest applies.
     *
     * @param prefix at most 100 characters; the empty one matches all names
     */
    public ToolboxRules reserve(String prefix, ClientId... team) {
        if (prefix.length() > MAX_PREFIX_LENGTH) {
            throw new IllegalArgumentException(
                    "a prefix has at most " + MAX_PREFIX_LENGTH + " characters, not " + prefix.length());
        }
        return new ToolboxRules(isUpgrade, isOpen, administrators, with(teams, prefix, numbers(team)), quota, quotas);
    }

    /**
     * Lets every client use, clear and delete the objects whose names are not reserved. Any client can then hold such a lock for
     * ever, or empty such a map. Replicas with and without this call may run together.
     *
     * @since 2.0
     */
    public ToolboxRules openToAll() {
        return new ToolboxRules(isUpgrade, true, administrators, teams, quota, quotas);
    }

    /** Sets the quota of each client that has none of its own. */
    public ToolboxRules quota(Quota each) {
        return new ToolboxRules(isUpgrade, isOpen, administrators, teams, each, quotas);
    }

    /** Sets the quota of one client. */
    public ToolboxRules quota(ClientId client, Quota own) {
        return new ToolboxRules(isUpgrade, isOpen, administrators, teams, quota, with(quotas, client.value(), own));
    }

    private static Set<Integer> numbers(ClientId... clients) {
        return Arrays.stream(clients).map(ClientId::value).collect(Collectors.toUnmodifiableSet());
    }

    private static <K, V> Map<K, V> with(Map<K, V> map, K key, V value) {
        Map<K, V> more = new HashMap<>(map);
        more.put(key, value);
        return Map.copyOf(more);
    }

    /** Throws unless the rules say who may use every name. */
    ToolboxRules requireComplete() {
        if (!isOpen && !teams.containsKey("")) {
            throw new IllegalArgumentException(
                    "these ToolboxRules would let any client take or empty every object whose"
                            + " name is not reserved. Add reserve(\"\", team) for a new cluster, or openToAll() to allow that."
                            + " A running cluster that adds openToAll() keeps its rules");
        }
        return this;
    }

    /** Equal for equal rules, in every process. It omits {@link #openToAll}, which changes no result. */
    String inWords() {
        Map<String, Set<Integer>> sorted = new TreeMap<>();
        teams.forEach((prefix, team) -> sorted.put(prefix, new TreeSet<>(team)));
        return List.of(isUpgrade, new TreeSet<>(administrators), sorted, quota, new TreeMap<>(quotas))
                .toString();
    }

    boolean isUpgrade() {
        return isUpgrade;
    }

    boolean isAdministrator(int client) {
        return administrators.contains(client);
    }

    /** Empty if the name is not reserved. */
    Optional<Set<Integer>> teamOf(String name) {
        return teams.keySet().stream()
                .filter(name::startsWith)
                .max(Comparator.comparingInt(String::length))
                .map(teams::get);
    }

    Quota quotaOf(int client, Limits limits) {
        Quota own = quotas.getOrDefault(client, quota);
        int percent = limits.get(Limit.TOOLBOX_QUOTA_PERCENT);
        return new Quota(scaled(own.entries(), percent), scaled(own.bytes(), percent), scaled(own.leases(), percent));
    }

    private static long scaled(long bound, int percent) {
        return bound > Long.MAX_VALUE / percent ? Long.MAX_VALUE : bound * percent / 100;
    }
}
