package dev.quorate.objects.tools;

import static dev.quorate.objects.tools.Scene.MINUTE;
import static dev.quorate.objects.tools.Scene.SECOND;
import static dev.quorate.objects.tools.Scene.use;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Protocol;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ObjectSimulation;
import dev.quorate.objects.tools.ObjectId.Kind;
import dev.quorate.objects.tools.ToolboxCalls.Fate;
import dev.quorate.objects.tools.ToolboxCalls.Use;
import dev.quorate.objects.tools.ToolboxCalls.Wish;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random calls, some of which no Toolbox would make. */
class HostileCallsTest {
    private static final ToolboxRules RULES = ToolboxRules.forNewCluster()
            .openToAll()
            .administrators(new ClientId(0))
            .reserve("b", new ClientId(1), new ClientId(2))
            .quota(new Quota(6, 3000, 6));

    /** Mostly one of the usual values, so that calls meet. */
    private static <T> T pick(RandomGenerator random, List<T> usual, List<T> hostile) {
        List<T> values = random.nextInt(25) == 0 ? hostile : usual;
        return values.get(random.nextInt(values.size()));
    }

    private static Duration span(RandomGenerator random) {
        return pick(
                random,
                List.of(Duration.ofMillis(20), SECOND, MINUTE),
                Arrays.asList(null, Duration.ZERO, SECOND.negated(), Toolbox.FOREVER));
    }

    private static void call(ToolboxCalls calls, RandomGenerator random) {
        List<String> texts = Arrays.asList(null, "", "\0", "\ud800", "\uffff".repeat(170), "x".repeat(3000));
        String name = pick(random, List.of("a", "b"), texts);
        String key = pick(random, List.of("a", "b"), texts);
        Kind kind = pick(random, List.of(Kind.values()), Arrays.asList((Kind) null));
        int count = pick(
                random,
                List.of(kind == Kind.SEMAPHORE || kind == Kind.BARRIER ? 2 : 1),
                List.of(-1, 3, Integer.MAX_VALUE));
        String type = pick(random, List.of(kind == Kind.MAP || kind == Kind.QUEUE ? "String" : ""), texts);
        ObjectId id = new ObjectId(kind, name);
        Use use = new Use(id, count, type, "");
        UUID ticket = pick(random, List.of(new UUID(0, 1), new UUID(0, 2)), Arrays.asList((UUID) null));
        long number = pick(random, List.of(0L, 1L, -1L), List.of(Long.MIN_VALUE, Long.MAX_VALUE));
        byte[] value = pick(random, List.of(new byte[1], new byte[500]), Arrays.asList(null, new byte[0]));
        Access access = Access.ownerOnly()
                .allow(List.of(Permission.values()).get(random.nextInt(3)), new ClientId(random.nextInt(4)));
        switch (random.nextInt(20)) {
            case 0 -> calls.renew(id, ticket, ToolboxCalls.ANY, span(random), span(random));
            case 1, 2, 3 ->
                calls.release(
                        id, ticket, ToolboxCalls.ANY, List.of(Fate.values()).get(random.nextInt(3)));
            case 4 -> calls.holders(id, number);
            case 5, 6 -> calls.enqueue(new Use(new ObjectId(Kind.QUEUE, name), 1, "String", type), value);
            case 7 -> calls.takeRejected(id, random.nextBoolean());
            case 8 -> calls.put(new Use(new ObjectId(Kind.MAP, name), 1, "String", type), key, value, Optional.empty());
            case 9 -> calls.remove(name, key);
            case 10 -> calls.keys(name, Optional.ofNullable(key), count);
            case 11 -> calls.add(name, number);
            case 12 -> calls.restrict(use, access.grants());
            case 13, 14 -> calls.clear(id, random.nextBoolean());
            default -> calls.ask(use, ticket, new Wish(key, span(random), span(random), span(random)));
        }
    }

    /** No call fails in any other way than by a refusal, and in the end everything can be freed. */
    @Test
    @Tag("long")
    void theBooksBalance() throws Exception {
        Scene scene = Scene.quick(RULES);
        Toolbox administrator = scene.tools(0, "root");
        administrator.lock("first").acquire(MINUTE).close();
        long empty = scene.storedEntries();
        List<ToolboxCalls> clients = IntStream.range(0, 4).mapToObj(scene::raw).toList();
        Random random = new Random(1);
        int refused = 0;
        for (int i = 0; i < 2000; i++) {
            scene.pass(Duration.ofMillis(random.nextInt(400)));
            try {
                call(clients.get(random.nextInt(clients.size())), random);
            } catch (Refusal | ArithmeticException e) {
                refused++;
            }
        }
        assertThat(refused).isBetween(200, 1200);

        scene.pass(Duration.ofDays(1));
        for (Kind kind : Kind.values()) {
            for (String name : List.of("a", "b", "", "\0", "\ud800", "\uffff".repeat(170))) {
                new Ownership(new Caller(scene.client(0), "root", scene), use(kind, name, 1)).delete();
            }
        }
        assertThat(scene.storedEntries()).isEqualTo(empty);
    }

    /** The first calls of the simulator's own choice are those of the earlier release, and then the move. */
    @Test
    void replicasAgreeOnAnyCalls() {
        ObjectSimulation.of(
                        () -> Toolbox.service(ToolboxRules.forExistingCluster().openToAll()))
                .inOneJvm()
                .requireHolds(2);
    }

    @Test
    @Tag("long")
    void replicasAgreeOnCallsThatMeet() {
        ObjectSimulation.of(ToolboxCalls.class, HostileCallsTest::moved, HostileCallsTest::call)
                .requireHolds(2);
    }

    @Test
    @Tag("long")
    void replicasAgreeInMinBft() {
        ObjectSimulation.of(
                        () -> Toolbox.service(ToolboxRules.forExistingCluster().openToAll()))
                .protocol(Protocol.MINBFT)
                .requireHolds(4);
    }

    private static ObjectService moved() {
        ObjectService service = Toolbox.service(RULES);
        Toolbox.of(LocalClient.of(service), "").usage();
        return service;
    }
}
