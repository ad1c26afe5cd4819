package dev.quorate.benchmark.breadth;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.benchmark.breadth.Operations.Route;
import dev.quorate.benchmark.breadth.Rounds.Operation;
import dev.quorate.benchmark.compare.ReplicaServers;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;

class OperationsTest {
    private final Operations operations = new Operations(1000);

    /** Its queries return as many rows as were asked for, but other ones. It has no pages, and loses values. */
    private final Side wrong = (Side) Proxy.newProxyInstance(
            Side.class.getClassLoader(),
            new Class<?>[] {Side.class, Side.Foreign.class},
            (self, method, args) -> switch (method.getName()) {
                case "servers" -> new ReplicaServers(null);
                case "queries", "foreign" -> self;
                case "scan", "byName" -> Row.range(1000, (int) args[1]);
                case "value" -> new byte[1000];
                case "document" -> "[]";
                case "delete", "hashCode" -> 0;
                case "size" -> 1000L;
                default -> null;
            });

    @Test
    void aWrongQueryFailsTheRun() {
        assertFails(operations.scan(Route.JAVA, 100).step());
        assertFails(operations.lookup(Route.GATEWAY, 100).step());
        assertFails(operations.paging().step());
    }

    @Test
    void aLostValueFailsTheRun() throws Exception {
        for (List<Operation> putAndGet : List.of(operations.values(1), operations.documents(1))) {
            putAndGet.getFirst().step().run(wrong, new Stopwatch());
            assertFails(putAndGet.getLast().step());
        }
    }

    @Test
    void aWrongTableFailsTheRun() {
        assertFails((side, watch) -> Operations.delete(side, 0, 100, watch));
        assertFails((side, _) -> operations.requireRowsFrom(side, 0));
    }

    private void assertFails(Rounds.Step step) {
        assertThatThrownBy(() -> step.run(wrong, new Stopwatch()))
                .hasMessageContaining("Quorate has given a wrong answer");
    }
}
