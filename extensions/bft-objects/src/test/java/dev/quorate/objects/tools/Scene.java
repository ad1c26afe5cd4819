package dev.quorate.objects.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.TwoReplicas;
import dev.quorate.objects.tools.ObjectId.Kind;
import dev.quorate.objects.tools.ToolboxCalls.Turn;
import dev.quorate.objects.tools.ToolboxCalls.Use;
import dev.quorate.objects.tools.ToolboxCalls.Wish;
import dev.quorate.objects.tools.host.Waiter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.StreamSupport;
import org.assertj.core.api.AbstractThrowableAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** A Toolbox and its clients on one thread. While a client waits, time passes and what was planned for that time happens. */
final class Scene implements Waiter {
    static final Duration SECOND = Duration.ofSeconds(1);
    static final Duration MINUTE = Duration.ofMinutes(1);
    static final Duration MARGIN = Caller.DEFAULT_MARGIN;

    private final List<ObjectService> services;
    private final IntFunction<BftClient> clients;
    private final Consumer<Duration> agreedTime;
    private final Queue<Plan> plans =
            new PriorityQueue<>(Comparator.comparingLong(Plan::at).thenComparingLong(Plan::number));
    private final List<String> warnings = new ArrayList<>();
    private long now;
    private long planned;
    private int calls;
    private int watches;

    private record Plan(long at, long number, Runnable action) {}

    private Scene(List<ObjectService> services, IntFunction<BftClient> clients, Consumer<Duration> agreedTime) {
        this.services = services;
        this.clients = clients;
        this.agreedTime = agreedTime;
    }

    /** After each call, a second replica is restored and compared. */
    static Scene restoring(ToolboxRules rules) {
        List<ObjectService> services = new ArrayList<>();
        TwoReplicas cluster = new TwoReplicas(() -> {
            ObjectService service = Toolbox.service(rules);
            if (services.isEmpty()) {
                services.add(service);
            }
            return service;
        });
        IntFunction<BftClient> clients = client -> {
            cluster.callAs(client);
            return cluster;
        };
        return new Scene(services, clients, cluster::pass);
    }

    /** For tests with much data or many calls. */
    static Scene quick(ToolboxRules rules) {
        ObjectService service = Toolbox.service(rules);
        LocalClient client = LocalClient.of(service);
        client.setLimit(Limit.MAX_OPERATION_BYTES, Limit.MAX_OPERATION_BYTES.max());
        client.setLimit(Limit.MAX_RESULT_BYTES, Limit.MAX_RESULT_BYTES.max());
        return new Scene(List.of(service), client::as, client::advance);
    }

    BftClient client(int number) {
        return (BftClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BftClient.class}, (proxy, method, arguments) -> {
                    calls += List.of("invoke", "read").contains(method.getName()) ? 1 : 0;
                    watches += method.getName().equals("watch") ? 1 : 0;
                    try {
                        return method.invoke(clients.apply(number), arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    Toolbox tools(int number, String name) {
        return new Toolbox(client(number), name, this);
    }

    /** For calls that no Toolbox would make, and for clients that do not stay to watch. */
    ToolboxCalls raw(int number) {
        tools(number, "").usage();
        return ObjectClient.of(ToolboxCalls.class, client(number));
    }

    static Use use(Kind kind, String name, int count) {
        return new Use(new ObjectId(kind, name), count, "", "");
    }

    static Turn ask(ToolboxCalls calls, Use use, int ticket) {
        return calls.ask(use, new UUID(0, ticket), new Wish("ticket " + ticket, MINUTE, Duration.ofHours(1), MARGIN));
    }

    static AbstractThrowableAssert<?, ?> assertRefused(ThrowingCallable call) {
        return assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        InvocationException.class,
                        e -> assertThat(e.reason()).isEqualTo(InvocationException.Reason.REFUSED));
    }

    List<String> warnings() {
        return warnings;
    }

    @Override
    public void warn(String message) {
        warnings.add(message);
    }

    int calls() {
        return calls;
    }

    int watches() {
        return watches;
    }

    /** The entries of the stored collections, without the bookkeeping of the collections themselves. */
    long storedEntries() {
        Iterable<StateMap.Entry> entries = services.get(0).state().withPrefix(Bytes.wrap(new byte[] {2}));
        return StreamSupport.stream(entries.spliterator(), false).count();
    }

    Duration elapsed() {
        return Duration.ofNanos(now);
    }

    void after(Duration time, Runnable action) {
        later(time.toNanos(), action);
    }

    void pass(Duration time) {
        await(new CompletableFuture<>(), deadline(time));
    }

    /** Moves the agreed time alone, as a faulty primary can. */
    void skew(Duration ahead) {
        agreedTime.accept(ahead);
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public void later(long nanos, Runnable action) {
        plans.add(new Plan(now + nanos, planned++, action));
    }

    @Override
    public boolean await(CompletableFuture<?> future, long deadline) {
        while (!future.isDone() && !plans.isEmpty() && plans.element().at() <= deadline) {
            Plan plan = plans.remove();
            passUntil(plan.at());
            plan.action().run();
        }
        if (!future.isDone()) {
            passUntil(deadline);
        }
        return future.isDone();
    }

    private void passUntil(long time) {
        assertThat(time).as("the end of a wait").isLessThan(Duration.ofDays(100).toNanos());
        agreedTime.accept(Duration.ofNanos(Math.max(0, time - now)));
        now = Math.max(now, time);
    }
}
