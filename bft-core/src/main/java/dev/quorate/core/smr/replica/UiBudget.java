package dev.quorate.core.smr.replica;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.SignedChange;
import dev.quorate.core.message.Request;
import dev.quorate.usig.UsigBudget;
import java.util.Optional;

/**
 * Keeps a replica within the {@linkplain UsigBudget budget of its USIG} (docs/minbft.md, "A budget of UIs"). It decides only when a
 * primary proposes and when a backup suspects it, so replicas need not agree on their budgets.
 *
 * <p>Requests stay in the pool while the budget is spent. The next UI then orders those of all clients together, so no client can
 * take it from the others.
 */
final class UiBudget {
    /** A backup suspects a primary that has cost it one of this many parts of its reserve. */
    private static final int PARTS_OF_RESERVE = 4;

    private final ClusterConfig config;

    /** Empty if the USIG has none, and in PBFT. */
    private Optional<UsigBudget> budget = Optional.empty();

    /** The smallest use of the reserve in this view. */
    private long leastOverdraft = Long.MAX_VALUE;

    /** Whether a change that the administrators have signed is on its way. It will end the epoch. */
    private boolean hasSignedChange;

    UiBudget(ClusterConfig config) {
        this.config = config;
    }

    void onRead(UsigBudget now) {
        budget = Optional.of(now);
        leastOverdraft = Math.min(leastOverdraft, overdraft());
    }

    /** A view was entered: its primary is not to blame for earlier spending. */
    void onEntered() {
        leastOverdraft = budget.isPresent() ? overdraft() : Long.MAX_VALUE;
    }

    /** A signed change opens the reserve, because it may raise the budget or revoke the client that spends it. */
    void onRequest(Request request) {
        if (request.kind() == Request.Kind.CHANGE && excusesWaiting()) {
            hasSignedChange = isSigned(request);
        }
    }

    private boolean isSigned(Request change) {
        try {
            SignedChange.decode(change.operation()).verify(config);
            return true;
        } catch (IllegalArgumentException | ConfigException e) {
            return false;
        }
    }

    /** Whether a primary may propose requests and REJOINs. */
    boolean permitsOrdering() {
        return hasSignedChange || budget.filter(UsigBudget::isSpent).isEmpty();
    }

    /** Whether a correct primary may be keeping requests and REJOINs waiting. */
    boolean excusesWaiting() {
        return !hasSignedChange && budget.filter(UsigBudget::isLow).isPresent();
    }

    /**
     * Whether waiting requests say nothing of this replica's health. A replica that is new or was away has more left than the others,
     * and learns that their budgets are spent only from their not sharing its suspicion.
     */
    boolean explainsStall(boolean suspectsAlone) {
        return excusesWaiting() || (budget.isPresent() && suspectsAlone);
    }

    /** Whether the primary goes on ordering from this replica's reserve. */
    boolean isOverdrawn() {
        return budget.filter(now -> overdraft() - leastOverdraft > now.reserve() / PARTS_OF_RESERVE)
                .isPresent();
    }

    private long overdraft() {
        return Math.max(0, -budget.orElseThrow().left());
    }
}
