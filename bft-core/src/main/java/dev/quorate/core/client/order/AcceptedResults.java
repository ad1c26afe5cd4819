package dev.quorate.core.client.order;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The digests of a session's latest results. A replica whose result differs from a quorum's is faulty, and is reported
 * even if its reply is late.
 */
final class AcceptedResults {
    /** Answers that prove no fault: a correct replica has dropped the result, or withholds an agreed time that is old. */
    private static final List<Digest> FORGOTTEN = List.of(
            Answer.whole(Result.error(Result.Outcome.SESSION_EVICTED)).digest(),
            Answer.whole(Result.error(Result.Outcome.NUMBER_TOO_OLD)).digest(),
            Answer.whole(Result.error(Result.Outcome.EXPIRED)).digest());

    private final int size;
    private final NavigableMap<Long, Answer> results = new TreeMap<>();

    /** @param size how many results are remembered */
    AcceptedResults(int size) {
        this.size = size;
    }

    /** Remembers a result, and reports the replicas that answered differently. */
    void add(Outstanding request, Answer agreed, List<ClientEffect> effects) {
        if (request.id().isQuestion()) {
            return;
        }
        long number = request.id().number();
        results.put(number, agreed.digestOnly());
        request.replies.forEach((replica, answer) -> nameIfWrong(replica, number, answer, effects));
        if (results.size() > size) {
            results.pollFirstEntry();
        }
    }

    /** A new session restarts the request numbers. */
    void clear() {
        results.clear();
    }

    void nameIfWrong(ReplicaId replica, long number, Answer answer, List<ClientEffect> effects) {
        if (contradict(number, answer)) {
            effects.add(new ClientEffect.Contradicted(replica));
        }
    }

    /** Whether the answer conflicts with the result that was accepted for this request. */
    private boolean contradict(long number, Answer answer) {
        Answer accepted = results.get(number);
        return accepted != null && !accepted.matches(answer) && !isForgotten(accepted) && !isForgotten(answer);
    }

    static boolean isForgotten(Answer answer) {
        return FORGOTTEN.contains(answer.digest());
    }
}
