package dev.quorate.core.client.order;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Reply;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * The view in which a client believes the replicas to be. Of {@code f+1} replicas one is correct, so the lowest of the {@code f+1}
 * highest views has been reached. Late replies count as well: otherwise one quick faulty replica could keep the client at a dead primary.
 */
final class PresumedView {
    private final ClusterConfig config;

    /** The highest view that each replica has reported, if it exceeded {@link #view} at the time. */
    private final Map<ReplicaId, View> named = new TreeMap<>();

    private View view;

    PresumedView(ClusterConfig config) {
        this.config = config;
        view = config.epoch().firstView(config.n());
    }

    View get() {
        return view;
    }

    ReplicaId primary() {
        return view.primary(config.n());
    }

    /** Returns whether the reply has advanced the view. */
    boolean onReply(Reply reply) {
        View before = view;
        if (reply.view().compareTo(view) > 0) {
            named.merge(reply.replica(), reply.view(), BinaryOperator.maxBy(Comparator.<View>naturalOrder()));
            view = named.values().stream()
                    .sorted(Comparator.reverseOrder())
                    .skip(config.f())
                    .findFirst()
                    .orElse(view);
        }
        return !view.equals(before);
    }
}
