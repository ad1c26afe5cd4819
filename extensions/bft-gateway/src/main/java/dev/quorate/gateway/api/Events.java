package dev.quorate.gateway.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.inspect.ProblemKind;
import dev.quorate.operator.json.Mapping;
import dev.quorate.operator.json.Mistake;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One stream of server-sent events. An event has all changes up to its id, so a caller can resume after any event. Changes that the
 * gateway cannot show become a gap. For one thread at a time.
 */
public final class Events<K, V> {
    static final String LAST_EVENT = "Last-Event-ID";

    /** A quiet stream gets its position this often. That keeps it open, and the position fresh. */
    private static final Duration WAIT = Duration.ofSeconds(15);

    private static final String STILL_TRYING = ": too few replicas answer; still trying\n\n";

    private final BftClient client;
    private final Watchable<K, V> collection;
    private final Watchable.Keys<K> keys;
    private final Mapping changes;
    private final Route.Request request;

    /** The last id that the caller was given; null before the start of a new watch. */
    private SequenceNumber position;

    private Supplier<CompletableFuture<Watchable.Told<K, V>>> watch;

    Events(
            BftClient client,
            Watchable<K, V> collection,
            Watchable.Keys<K> keys,
            Mapping changes,
            Route.Request request) {
        this.client = client;
        this.collection = collection;
        this.keys = keys;
        this.changes = changes;
        this.request = request;
        this.position = request.header(LAST_EVENT).map(Events::parse).orElse(null);
    }

    private static SequenceNumber parse(String id) {
        if (!id.matches("[0-8]?[0-9]{1,18}")) {
            throw new Mistake("Give the id of an earlier event as " + LAST_EVENT);
        }
        return new SequenceNumber(Long.parseLong(id));
    }

    /** Whether a request may come from an {@code EventSource}, which gives up for good on any status but 200. */
    public static boolean needsStream(Function<String, List<String>> headers) {
        return !headers.apply(LAST_EVENT).isEmpty() || headers.apply("Accept").contains(Routes.EVENTS);
    }

    /** The last event of a stream that has failed. */
    public static Body last(Problem problem) {
        return Body.of("event: problem\ndata: " + new String(problem.toJson(), UTF_8) + "\n");
    }

    /** A watch that resumes asks for the cluster's position, too: a refusal then has a status of its own. */
    CompletableFuture<Route.Reply> start() {
        // An id may be ahead of the replicas that answer first, but only for a moment.
        CompletableFuture<SequenceNumber> asked = collection.now(client, keys);
        CompletableFuture<SequenceNumber> confirmed = Futures.then(
                asked, (now, failure) -> failure == null && isAheadOf(now) ? collection.now(client, keys) : asked);
        return Futures.then(confirmed, (now, failure) -> {
            if (failure != null) {
                return needsStream(request.headers())
                        ? repeatAfterTimeout(failure, this::start)
                        : CompletableFuture.failedFuture(failure);
            }
            SequenceNumber first = position == null ? now : position;
            return isAheadOf(now)
                    ? resume(now, marker("start", first) + marker("gap", now))
                    : resume(first, marker("start", first));
        });
    }

    private boolean isAheadOf(SequenceNumber now) {
        return position != null && position.isAfter(now);
    }

    private CompletableFuture<Route.Reply> resume(SequenceNumber after, String text) {
        position = after;
        watch = collection.watch(client, keys, after, WAIT);
        return part(Body.of(text), this::next);
    }

    private CompletableFuture<Route.Reply> next() {
        return Futures.then(Futures.map(watch.get(), this::event), (event, failure) -> switch (failure) {
            case null -> part(event, this::next);
            case InvocationException _ -> repeatAfterTimeout(failure, this::next);
            case Problem problem
            when problem.kind() == ProblemKind.RESULT_DROPPED ->
                resume(position, ": the gateway is short of memory; still trying\n\n");
            default -> skip(Problem.of(failure));
        });
    }

    private Body event(Watchable.Told<K, V> told) {
        Body event = request.answers().get().add("id: " + told.position().value() + "\n");
        if (told.changes().hasGap() || !told.changes().changes().isEmpty()) {
            event.add("event: " + (told.changes().hasGap() ? "gap" : "changes") + "\ndata: ")
                    .add(out -> changes.write(told.changes().changes(), out));
        }
        event.add("\n");
        position = told.position();
        return event;
    }

    /** Ending the stream would not help: every resumption would meet the same change. */
    private CompletableFuture<Route.Reply> skip(Problem why) {
        return Futures.then(
                collection.now(client, keys),
                (now, failure) -> failure == null
                        ? resume(now, ": " + Text.escape(why.getMessage()) + "\n" + marker("gap", now))
                        : repeatAfterTimeout(failure, () -> skip(why)));
    }

    private static String marker(String event, SequenceNumber id) {
        return "id: " + id.value() + "\nevent: " + event + "\ndata: []\n\n";
    }

    private static CompletableFuture<Route.Reply> repeatAfterTimeout(
            Throwable failure, Supplier<CompletableFuture<Route.Reply>> step) {
        return failure instanceof InvocationException e && e.reason() == InvocationException.Reason.TIMEOUT
                ? part(Body.of(STILL_TRYING), step)
                : CompletableFuture.failedFuture(failure);
    }

    private static CompletableFuture<Route.Reply> part(Body body, Supplier<CompletableFuture<Route.Reply>> rest) {
        return CompletableFuture.completedFuture(new Route.Reply(body, Optional.empty(), Optional.of(rest)));
    }
}
