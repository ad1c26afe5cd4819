package dev.quorate.objects.tools;

import dev.quorate.core.ClientId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Who may use an object besides its owner and the Toolbox administrators: see {@link Ownership#restrict}. Immutable.
 *
 * <pre>{@code
 * Access.ownerOnly().allowAll(Permission.READ).allow(Permission.WRITE, new ClientId(1), new ClientId(2))
 * }</pre>
 */
public final class Access {
    /** @param client a client's number, or {@link #ALL} */
    record Grant(Permission permission, int client) {
        static final int ALL = -1;

        boolean allows(int caller, Permission wanted) {
            return permission == wanted && (client == ALL || client == caller);
        }
    }

    private final List<Grant> grants;

    private Access(List<Grant> grants) {
        this.grants = List.copyOf(grants);
    }

    /** Returns an access that grants nothing to other clients. */
    public static Access ownerOnly() {
        return new Access(List.of());
    }

    /** Returns a copy that also grants a permission to the given clients. */
    public Access allow(Permission permission, ClientId... clients) {
        Access access = this;
        for (ClientId client : clients) {
            access = access.with(permission, client.value());
        }
        return access;
    }

    /** Returns a copy that also grants a permission to every client of the cluster. */
    public Access allowAll(Permission permission) {
        return with(permission, Grant.ALL);
    }

    private Access with(Permission permission, int client) {
        List<Grant> more = new ArrayList<>(grants);
        more.add(new Grant(Objects.requireNonNull(permission, "permission"), client));
        return new Access(more);
    }

    List<Grant> grants() {
        return grants;
    }
}
