package dev.quorate.core.smr.policy.pacing;

import dev.quorate.core.message.Request;
import dev.quorate.core.smr.execution.ChangeKind;
import dev.quorate.core.smr.policy.admission.RequestPool;
import dev.quorate.core.wire.Verified;
import dev.quorate.usig.UsigBudget;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Keeps a replica within the {@linkplain UsigBudget budget of its USIG} (docs/internals/minbft.md, "The write budget"). It decides only when a
 * primary proposes and when a backup suspects it, so replicas need not agree on their budgets.
 *
 * <p>Requests stay in the pool while the budget is spent. The next UI then orders those of all clients together, so no client can
 * take it from the others.
 */
public final class UiBudget {
    /** A backup suspects a primary that has cost it one of this many parts of its reserve. */
    private static final int PARTS_OF_RESERVE = 4;

    private final ChangeVerifier changes;
    private final RequestPool pool;

    /** Empty if the USIG has none, and in PBFT. */
    private Optional<UsigBudget> budget = Optional.empty();

    /** The smallest use of the reserve in this view. */
    private long leastOverdraft = Long.MAX_VALUE;

    /** The last change that has opened the reserve. */
    private Optional<Request> change = Optional.empty();

    /** The ticks in which the last {@link UsigBudget#MARGIN} UIs were spent, the oldest first. */
    private final Deque<Long> spentAt = new ArrayDeque<>();

    private long tick;
    private long enteredAt;

    public UiBudget(ChangeVerifier changes, RequestPool pool) {
        this.changes = changes;
        this.pool = pool;
    }

    /** A status interval has passed. */
    public void onTick() {
        tick++;
    }

    public void onRead(UsigBudget now) {
        long spent = budget.orElse(now).left() - now.left();
        for (int i = 0; i < Math.min(spent, UsigBudget.MARGIN); i++) {
            spentAt.add(tick);
            if (spentAt.size() > UsigBudget.MARGIN) {
                spentAt.remove();
            }
        }
        budget = Optional.of(now);
        leastOverdraft = Math.min(leastOverdraft, overdraft());
    }

    /** A view was entered: its primary is not to blame for earlier spending. */
    public void onEntered() {
        enteredAt = tick;
        leastOverdraft = budget.isPresent() ? overdraft() : Long.MAX_VALUE;
    }

    /** A signed change opens the reserve, because it may raise the budget or revoke the client that spends it. */
    public void onRequest(Verified<Request> received) {
        Request request = received.message();
        if (request.kind() == Request.Kind.CHANGE
                && excusesWaiting()
                && pool.canOrder(request)
                && changes.kindOf(received).equals(Optional.of(ChangeKind.PLAIN))) {
            change = Optional.of(request);
        }
    }

    /** Only while the next batches can take it. Otherwise whoever has a copy could keep the reserve open. */
    private boolean hasSignedChange() {
        return change.filter(pool::canOrder).isPresent();
    }

    /** Whether a primary may propose requests and REJOINs. */
    public boolean permitsOrdering() {
        return hasSignedChange() || budget.filter(UsigBudget::isSpent).isEmpty();
    }

    /** Whether a correct primary may be keeping requests and REJOINs waiting. */
    public boolean excusesWaiting() {
        return budget.filter(UsigBudget::isLow).isPresent() && !hasSignedChange();
    }

    /** Whether the budget is low, and this view has hardly used any of it. */
    public boolean excusesView() {
        return excuses(tick - enteredAt);
    }

    /** Whether the budget excuses a wait of so many ticks. A faulty primary can keep the budget low by spending each refill on something else. */
    public boolean excuses(long waitedTicks) {
        boolean isPassedOver = spentAt.size() == UsigBudget.MARGIN && tick - spentAt.element() < waitedTicks;
        return excusesWaiting() && !isPassedOver;
    }

    /**
     * Whether waiting requests say nothing of this replica's health. A replica that is new or was away has more left than the others,
     * and learns that their budgets are spent only from their not sharing its suspicion.
     */
    public boolean explainsStall(boolean suspectsAlone) {
        return excusesWaiting() || (budget.isPresent() && suspectsAlone);
    }

    /** Whether the primary goes on ordering from this replica's reserve. */
    public boolean isOverdrawn() {
        return budget.filter(now -> overdraft() - leastOverdraft > now.reserve() / PARTS_OF_RESERVE)
                .isPresent();
    }

    private long overdraft() {
        return Math.max(0, -budget.orElseThrow().left());
    }
}
