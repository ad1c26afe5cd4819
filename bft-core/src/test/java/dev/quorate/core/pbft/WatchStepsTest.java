package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.bytes;
import static dev.quorate.core.pbft.Steps.seq;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges.Change;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.StateMap;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Watch;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.message.WatchReply.Content;
import dev.quorate.core.message.WatchReply.Report;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Watches at a replica, with its service. */
class WatchStepsTest {
    /** Sets the key that an operation names. Once "closed" is set, nobody may watch. */
    private static final class Keys extends MapService {
        private Bytes value = Bytes.EMPTY;
        private int questions;

        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            state.put(operation.bytes(), value);
            return new byte[0];
        }

        @Override
        protected boolean mayWatch(ClientId client, KeyRange range, StateMap state) {
            questions++;
            return state.get(bytes("closed")).isEmpty();
        }

        @Override
        protected boolean mayWatchReadsFields() {
            return false;
        }
    }

    private final Steps replica = Steps.backup(1);
    private final Keys service = new Keys();
    private final ServiceRunner runner = new ServiceRunner(service, CallRules.newest(), 0);
    private long position;

    @Test
    void aWatchIsAnsweredAtOnceAndAgainAtTheFirstChangeOfItsRange() {
        assertThat(hold(1, "a", 0)).containsExactly(quiet(0, 0));
        assertThat(put("b")).isEmpty();
        assertThat(service.questions)
                .as("a sleeping watch is no work for the service")
                .isEqualTo(1);

        assertThat(put("a")).containsExactly(changed(0, 2, "a"));
        assertThat(put("a")).isEmpty();
    }

    @Test
    void onlyAWatchThatAsksForItIsHeld() {
        put("a");
        assertThat(on(watch(0, 1, Watch.Kind.POSITION, "a", 0))).containsExactly(quiet(1, 1));
        assertThat(on(watch(0, 2, Watch.Kind.POLL, "a", 1))).containsExactly(quiet(1, 1));
        assertThat(hold(3, "a", 0)).containsExactly(changed(0, 1, "a"));
        hold(4, "a", 1);
        assertThat(on(watch(0, 4, Watch.Kind.CANCEL, "a", 1))).isEmpty();

        assertThat(put("a")).isEmpty();
    }

    @Test
    void aReplicaThatIsBehindReportsNothingThatTheClientKnows() {
        assertThat(hold(1, "a", 1)).containsExactly(new Report(seq(1), List.of(), seq(1), seq(0)));
        assertThat(put("a")).containsExactly(quiet(1, 1));
        assertThat(put("a")).containsExactly(changed(1, 2, "a"));
    }

    @Test
    void theTimeOfARefusalSaysNothingAboutTheRange() {
        put("closed");
        hold(1, "a", 2);

        assertThat(put("b")).isEmpty();
        assertThat(put("a")).isEmpty();
        assertThat(hold(1, "a", 2)).singleElement().isInstanceOf(WatchReply.Refusal.class);
    }

    @Test
    void aWatchExpiresUnlessItIsRenewed() {
        hold(1, "a", 0);
        hold(2, "b", 0);
        replica.afterTicks(101);
        hold(2, "b", 0);
        replica.afterTicks(1);

        assertThat(put("a")).isEmpty();
        assertThat(put("b")).hasSize(1);
    }

    @Test
    void aHeldWatchOutlastsTheHistory() throws IOException {
        hold(1, "a", 0);
        put("b");
        forgetHistory();

        assertThat(hold(1, "a", 0)).containsExactly(quiet(0, 1));
        assertThat(hold(2, "a", 0)).as("a new one cannot know").containsExactly(quiet(1, 1));
        assertThat(hold(2, "a", 0)).as("nor learn it from itself").containsExactly(quiet(1, 1));
        assertThat(put("a")).containsExactly(changed(0, 2, "a"), changed(1, 2, "a"));
    }

    @Test
    void aWatchDoesNotInheritFromOneOfAnotherRange() {
        hold(1, "a", 0);
        put("b");
        assertThat(hold(1, "b", 0)).containsExactly(changed(0, 1, "b"));
    }

    @Test
    void aChangeThatOvertakesARenewalIsReported() {
        hold(1, "a", 0);
        List<Effect> execution = commit("a").effects();
        List<Effect> renewal = replica.on(watch(0, 1, Watch.Kind.HOLD, "a", 0)).effects();

        assertThat(carryOut(execution)).isEmpty();
        assertThat(carryOut(renewal)).containsExactly(changed(0, 1, "a"));
    }

    @Test
    void aPermissionThatIsWithdrawnEndsAHeldWatchAtItsRenewal() {
        hold(1, "a", 0);
        put("closed");

        assertThat(put("a")).as("a refusal now would give the change away").isEmpty();
        for (int number = 2; number <= Watch.MAX_PER_CLIENT; number++) {
            hold(number, "b", 99);
        }
        assertThat(hold(9999, "b", 99)).as("and so would a free place").containsExactly(new WatchReply.Overloaded());
        carryOut(replica.on(Steps.TICK).effects());
        assertThat(hold(1, "a", 0)).singleElement().isInstanceOf(WatchReply.Refusal.class);
    }

    @Test
    void aReplicaWithADamagedStateDoesNotAnswer() {
        List<Effect> task = replica.on(watch(0, 1, Watch.Kind.HOLD, "a", 0)).effects();
        replica.on(new Event.StateDamaged("a test")).whatever();

        assertThat(carryOut(task)).isEmpty();
        assertThat(hold(2, "a", 0)).isEmpty();
    }

    @Test
    void aClientHasItsQuotaAndLeavesRoomForOthers() {
        assertThat(List.of(fill(0), fill(1), fill(2), fill(3))).containsExactly(1024, 1024, 1024, 512);
        assertThat(hold(1, "a", 0)).as("a renewal needs no room").doesNotContain(new WatchReply.Overloaded());
    }

    /** Returns how many watches of the client are accepted. */
    private int fill(int client) {
        int held = 0;
        while (!on(watch(client, held + 1, Watch.Kind.HOLD, "a", 0)).contains(new WatchReply.Overloaded())) {
            held++;
        }
        return held;
    }

    @Test
    void aClientThatHasGotMuchWaitsForTheNextIntervalAndOthersDoNot() {
        service.value = Bytes.wrap(new byte[600 << 10]);
        for (int number = 1; number <= 5; number++) {
            hold(number, "a", 0);
        }
        on(watch(1, 1, Watch.Kind.HOLD, "a", 0));

        assertThat(put("a")).hasSize(2 + 1);
        assertThat(carryOut(replica.on(Steps.TICK).effects())).hasSize(2);
        assertThat(carryOut(replica.on(Steps.TICK).effects())).hasSize(1);
    }

    @Test
    void aFloodOfWatchesIsOneTaskAtATime() {
        assertThat(replica.on(watch(0, 1, Watch.Kind.POLL, "a", 0)).effects()).hasSize(1);
        for (int number = 1; number < 100; number++) {
            replica.on(watch(0, number, Watch.Kind.POLL, "a", 0)).nothingElse();
        }
    }

    private void forgetHistory() throws IOException {
        service.serviceMap()
                .install(seq(position), Optional.empty(), new SnapshotReader(InputStream.nullInputStream()));
    }

    private Steps commit(String key) {
        position++;
        return replica.commits(position, Steps.batch(replica.request(3, position, key)));
    }

    private List<Content> put(String key) {
        return carryOut(commit(key).effects());
    }

    private List<Content> hold(long number, String key, long after) {
        return on(watch(0, number, Watch.Kind.HOLD, key, after));
    }

    private List<Content> on(Watch watch) {
        return carryOut(replica.on(watch).effects());
    }

    /** Lets the service work, and returns the answers to watches. */
    private List<Content> carryOut(List<Effect> effects) {
        List<Content> answers = new ArrayList<>();
        for (Effect effect : effects) {
            if (effect instanceof Effect.Execute || effect instanceof Effect.ReadChanges) {
                answers.addAll(
                        carryOut(replica.on(call((Effect.ForService) effect)).effects()));
            } else if (effect instanceof Effect.SendToClient send
                    && send.reply().message() instanceof WatchReply reply) {
                answers.add(reply.content());
            }
        }
        return answers;
    }

    private Event call(Effect.ForService work) {
        try {
            return runner.call(work, first -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Watch watch(int client, long number, Watch.Kind kind, String key, long after) {
        return new Watch(new RequestId(new ClientId(client), 1, number), kind, KeyRange.key(bytes(key)), seq(after));
    }

    private static Report quiet(long since, long position) {
        return new Report(seq(since), List.of(), seq(position), seq(position));
    }

    private static Report changed(long since, long at, String key) {
        return new Report(
                seq(since), List.of(new Change(seq(at), bytes(key), Optional.of(Bytes.EMPTY))), seq(at), seq(at));
    }
}
