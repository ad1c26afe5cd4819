package dev.quorate.core.map;

import dev.quorate.core.Limit;
import dev.quorate.core.NamedCall;
import dev.quorate.core.Operation;
import dev.quorate.core.Trouble;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the calls that use more than half of their budget. How much a stream reads may depend on the version of Java, so an operator
 * has to know of such calls before some replicas refuse them. For the service's thread.
 */
final class BudgetWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(BudgetWarnings.class);

    private final Map<Limit, Long> counts = new EnumMap<>(Limit.class);
    private final Map<Limit, Long> largestLogged = new EnumMap<>(Limit.class);

    private Function<Operation, NamedCall> names =
            operation -> new NamedCall(operation.sequenceNumber(), operation.client(), "", false);

    void nameCallsWith(Function<Operation, NamedCall> names) {
        this.names = names;
    }

    /** Clients can cause any number of them. So this logs the 1st, 2nd, 4th and so on for each limit, and each that is a tenth larger than those. */
    void onEnded(Operation operation, Budget budget) {
        budget.forEachHalfSpent((limit, used) -> {
            long count = counts.merge(limit, 1L, Long::sum);
            if (SharedWarnings.isNew(limit.configName())
                    && (Long.bitCount(count) == 1 || used > largestLogged.get(limit) * 1.1)) {
                largestLogged.merge(limit, used, Math::max);
                LOG.warn(
                        "A call has used more than half of its budget: {} of {}={}, in {}. Such calls so far: {}. Make the call"
                                + " smaller, or raise the limit, before any replica changes its Java version. {}",
                        used,
                        limit.configName(),
                        operation.rules().limits().get(limit),
                        names.apply(operation),
                        count,
                        Trouble.ADVICE);
            }
        });
    }
}
