package dev.quorate.simulator.scenario;

import dev.quorate.core.Protocol;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** What replicas answer to clients. */
final class Replied {
    private Replied() {}

    /** From now on collects all replies that are sent, whatever becomes of them. */
    static List<Reply> watch(Scenario scenario) {
        List<Reply> replies = new ArrayList<>();
        scenario.lose(Flow.of(Reply.class, reply -> {
            if (!reply.request().isQuestion()) {
                replies.add(reply);
            }
            return false;
        }));
        return replies;
    }

    /** The replicas that answer a request in view 0 without being asked again. The primary of PBFT need not. */
    static Integer[] unasked(Protocol protocol) {
        return IntStream.range(protocol == Protocol.PBFT ? 1 : 0, Scripts.replicas(1, protocol))
                .boxed()
                .toArray(Integer[]::new);
    }

    /** What each replica said last of a request, by the replica's number. */
    static SortedMap<Integer, Result> to(List<Reply> replies, long session, long number) {
        SortedMap<Integer, Result> results = new TreeMap<>();
        for (Reply reply : replies) {
            if (reply.request().session() == session && reply.request().number() == number) {
                results.put(reply.replica().value(), reply.answer().whole().orElseThrow());
            }
        }
        return results;
    }

    /** The same in a client's first session. */
    static SortedMap<Integer, Result> to(List<Reply> replies, long number) {
        return to(replies, 1, number);
    }
}
