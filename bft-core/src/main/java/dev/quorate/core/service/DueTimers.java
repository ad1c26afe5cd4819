package dev.quorate.core.service;

import dev.quorate.core.AgreedValues;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.timer.Timer;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.crypto.Bytes;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Which timers fire in a batch. Results depend on these rules. */
public final class DueTimers {
    private static final int MOST_AT_LEVEL_4 = 256;

    private final TimerSource timers;
    private final Effect.Execute batch;
    private final Effect.Execute.TimerTurn turn;

    /** Each client's fired timers less its calls. A call pays for one timer, so that timers keep up with the calls that set them. */
    private final Map<ClientId, Integer> unpaid = new TreeMap<>();

    /** One instance for the batch, so that the source can skip the clients whose turn is over. */
    private final Predicate<ClientId> withTurn = this::hasTurn;

    /** The clients whose turn has ended with a failure. */
    private final Set<ClientId> failed = new TreeSet<>();

    /** The client in whose turn the last timer was taken. */
    private ClientId last;

    private int allUnpaid;
    private int fired;

    DueTimers(TimerSource timers, Effect.Execute batch) {
        this.timers = timers;
        this.batch = batch;
        this.turn = batch.timers().orElseThrow();
        batch.operations().forEach(call -> unpaid.merge(call.client(), -1, Integer::sum));
    }

    /** The timer to fire now. A batch fires few timers, so that calls are served during a backlog. */
    Optional<Operation> take() {
        boolean isFair = turn.rules().has(Versions.Feature.FAIR_TIMERS);
        if (!isFair
                && fired
                        >= batch.operations().size()
                                + Math.min(
                                        MOST_AT_LEVEL_4, turn.rules().limits().get(Limit.MAX_BATCH_REQUESTS))) {
            return Optional.empty();
        }
        return due(timers, turn.agreed(), turn.rules(), isFair ? withTurn : any -> true)
                .map(timer -> {
                    ClientId owner = timers.ownerOf(timer);
                    last = hasTurn(owner) ? owner : timer.client();
                    if (unpaid.merge(last, 1, Integer::sum) > 0) {
                        allUnpaid++;
                    }
                    return operation(timer, batch.sequenceNumber(), turn.agreed(), turn.rules(), fired++)
                            .withClientName(
                                    Optional.ofNullable(turn.revokedNames().get(timer.client())));
                });
    }

    /** A failure ends its turn: it may have used a whole budget, and timers that fail together are retried together, for ever. */
    void onFired(Result outcome) {
        if (outcome.outcome() == Result.Outcome.SERVICE_FAILED
                && turn.rules().has(Versions.Feature.SHORT_TIMER_TURNS)) {
            failed.add(last);
        }
    }

    /** A batch has room for two full turns. After that, each other client still gets one timer, so no group of clients can shut it out. */
    private boolean hasTurn(ClientId client) {
        int fullTurn = turn.length();
        return !failed.contains(client) && unpaid.getOrDefault(client, 0) < (allUnpaid < 2 * fullTurn ? fullTurn : 1);
    }

    /**
     * The operation of the earliest timer, if the batch's time has reached its deadline and timers are not paused.
     *
     * @param fired how many timers have fired in this batch
     */
    public static Optional<Operation> next(
            TimerSource timers, SequenceNumber at, AgreedValues agreed, CallRules rules, int fired) {
        return due(timers, agreed, rules, any -> true).map(timer -> operation(timer, at, agreed, rules, fired));
    }

    private static Optional<Timer> due(
            TimerSource timers, AgreedValues agreed, CallRules rules, Predicate<ClientId> clients) {
        return rules.limits().get(Limit.TIMERS_PER_BATCH) == 0
                ? Optional.empty()
                : timers.earliestDue(agreed.time(), clients);
    }

    private static Operation operation(
            Timer timer, SequenceNumber at, AgreedValues agreed, CallRules rules, int fired) {
        AgreedValues unpredicted = new AgreedValues(agreed.time(), agreed.seed(), Bytes.EMPTY);
        return Operation.of(timer.client(), at, timer.key(), rules).inBatch(unpredicted, -1 - fired);
    }
}
