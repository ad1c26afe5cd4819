package dev.quorate.objects.tools;

import static dev.quorate.objects.tools.Scene.MINUTE;
import static dev.quorate.objects.tools.Scene.ask;
import static dev.quorate.objects.tools.Scene.use;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.quorate.core.ClientId;
import dev.quorate.objects.tools.ObjectId.Kind;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a client has left in an object does not outlast its permission. */
class SquattersTest {
    private final Scene scene =
            Scene.quick(ToolboxRules.forNewCluster().openToAll().administrators(new ClientId(0)));
    private final Toolbox administrator = scene.tools(0, "administrator");
    private final ToolboxCalls eve = scene.raw(3);

    @Test
    void aNameIsTakenBackFromAnyNumberOfLeases() throws Exception {
        IntStream.range(0, 200).forEach(ticket -> ask(eve, use(Kind.SEMAPHORE, "leader", 1000), ticket));
        Permits lock = administrator.lock("leader");

        lock.ownership().restrict(Access.ownerOnly());
        scene.pass(Duration.ofDays(2));
        lock.ownership().clear();
        lock.ownership().restrict(Access.ownerOnly());

        assertThat(lock.tryAcquire(MINUTE, Duration.ZERO)).isPresent();
    }

    @Test
    void partiesThatHaveLostTheirPermissionOpenNoBarrier() throws Exception {
        ask(eve, use(Kind.BARRIER, "start", 3), 1);
        ask(eve, use(Kind.BARRIER, "start", 3), 2);

        administrator.barrierOwnership("start", 3).restrict(Access.ownerOnly());

        assertThat(administrator.meet("start", 3, MINUTE)).isFalse();
    }

    @Test
    void namesAreOpenToAllOnlyIfTheRulesSaySoWhichChangesNoDeclaration() {
        for (ToolboxRules rules : List.of(ToolboxRules.forNewCluster(), ToolboxRules.forExistingCluster())) {
            ToolboxRules partial = rules.administrators(new ClientId(0)).reserve("own/", new ClientId(1));
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Toolbox.service(partial))
                    .withMessageContaining("openToAll()");
            assertThat(partial.openToAll().inWords()).isEqualTo(partial.inWords());
        }
    }
}
