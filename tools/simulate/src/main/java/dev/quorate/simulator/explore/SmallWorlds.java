package dev.quorate.simulator.explore;

import static dev.quorate.core.message.MessageType.BATCH_BODY;
import static dev.quorate.core.message.MessageType.COMMITTED;
import static dev.quorate.core.message.MessageType.FETCH_BATCH;
import static dev.quorate.core.message.MessageType.FETCH_COMMITTED;
import static dev.quorate.core.message.MessageType.FETCH_LOG;
import static dev.quorate.core.message.MessageType.MIN_STATUS;
import static dev.quorate.core.message.MessageType.REJOIN;
import static dev.quorate.core.message.MessageType.STABLE;
import static dev.quorate.core.message.MessageType.STATUS;

import dev.quorate.core.Protocol;
import dev.quorate.core.View;
import dev.quorate.core.message.MessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The configurations that {@code simulate explore} model-checks. See docs/internals/simulator.md. */
public final class SmallWorlds {
    private static final Input A = new Input.Invoke("put x 1");
    private static final Input B = new Input.Invoke("add x 2");

    private final Protocol protocol;
    private final List<SmallWorld> worlds = new ArrayList<>();

    private SmallWorlds(Protocol protocol) {
        this.protocol = protocol;
    }

    public static List<SmallWorld> all() {
        return Stream.of(Protocol.values())
                .flatMap(protocol -> new SmallWorlds(protocol).make().stream())
                .toList();
    }

    private List<SmallWorld> make() {
        int last = protocol == Protocol.PBFT ? 3 : 2;
        int[] everybody = IntStream.rangeClosed(0, last).toArray();
        // Small ones first: in a search by time, the others get what these do not need.
        add("client", client(), 0, last);
        add("transfer", transfer(withTwoRequests(), last), 0, 1);
        add("map-transfer", transfer(withTwoRequests().onMap(), last), 0);
        add("map-checkpoint", mapCheckpoint(), last);
        add("catch-up", catchUp(last), 0, 1);
        add("one-view-change", viewChanges(1), everybody);
        add("every-type", everyType(), 0, last);
        add("epoch", epoch(), 1, last);
        add("epoch-transfer", epochAndTransfer(last), 1);
        add("rejoin", rejoin(last, false));
        add("rejoin-after-vote", rejoin(last, true));
        add("power-after-proposal", powerFailure(Script::propose), 0, last);
        add("power-after-votes", powerFailure(Script::order), 0, last);
        add("checkpoint", checkpoint(), everybody);
        add("crash", crash(), everybody);
        add("two-view-changes", viewChanges(2), everybody);
        return worlds;
    }

    private void add(String kind, Script script, int... liars) {
        if (liars.length == 0) {
            worlds.add(new SmallWorld(kind, OptionalInt.empty(), script));
        }
        for (int liar : liars) {
            worlds.add(new SmallWorld(kind, OptionalInt.of(liar), script));
        }
    }

    private Script withTwoRequests() {
        return new Script(protocol, false).open(1, B).open(0, A);
    }

    /** Two requests compete for one position, in each view. */
    private Script viewChanges(int count) {
        Script script = withTwoRequests().request(0).order();
        for (int i = 0; i < count; i++) {
            script.changeView().request(1).order();
        }
        return script;
    }

    /** A replica that has crashed gets the proposals and votes again, and then changes the view. */
    private Script crash() {
        return withTwoRequests()
                .withCrash()
                .request(0)
                .order()
                .again(Script::propose)
                .changeView()
                .request(1)
                .order();
    }

    /** All replicas lose their power. Another request then competes for the position, in that view and in the next. */
    private Script powerFailure(UnaryOperator<Script> before) {
        return before.apply(withTwoRequests().request(0))
                .powerFailure()
                .request(1)
                .again(Script::order)
                .changeView()
                .request(1)
                .order();
    }

    /** The view changes while a checkpoint is stable at some replicas. */
    private Script checkpoint() {
        return withTwoRequests()
                .withCrash()
                .calmly(steps -> steps.request(0).order())
                .at(2)
                .request(1)
                .order()
                .checkpoint()
                .at(1, 2)
                .changeView();
    }

    /** A replica crashes while it writes a checkpoint to its engine and its store, or while it releases older trees. */
    private Script mapCheckpoint() {
        return withTwoRequests()
                .onMap()
                .withCrash()
                .calmly(steps -> steps.request(0).order().at(2).request(1).propose())
                .vote()
                .checkpoint();
    }

    /** A replica misses a checkpoint, and catches up. */
    private static Script transfer(Script script, int behind) {
        return script.withCrash()
                .calmly(calm -> calm.without(
                        behind,
                        steps -> steps.request(0)
                                .order()
                                .at(2)
                                .request(1)
                                .order()
                                .checkpoint()))
                .exchange(1 << behind, STABLE)
                .fetchState(behind);
    }

    /** A replica misses a batch, and asks the others for it. */
    private Script catchUp(int behind) {
        Script script = withTwoRequests().withCrash();
        int others = script.replicas() & ~(1 << behind);
        script.without(behind, steps -> steps.request(0).order());
        script.calmly(steps -> steps.tick()
                .tick()
                .exchange(1 << behind, protocol == Protocol.PBFT ? STATUS : MIN_STATUS)
                .awaitProbes());
        if (protocol == Protocol.MINBFT) {
            return script.exchange(others, FETCH_LOG, MIN_STATUS).vote();
        }
        return script.calmly(steps -> steps.exchange(others, FETCH_COMMITTED))
                .exchange(1 << behind, COMMITTED)
                .calmly(steps -> steps.exchange(others, FETCH_BATCH))
                .exchange(1 << behind, BATCH_BODY);
    }

    /** After a stable checkpoint, the liar sends messages of every type, whether they are due or not. */
    private Script everyType() {
        Script script = withTwoRequests()
                .calmly(steps ->
                        steps.request(0).order().at(2).request(1).order().checkpoint())
                .at(3);
        for (MessageType type : MessageType.values()) {
            script.offer(type);
        }
        return script;
    }

    /** The liar's REJOIN and a reconfiguration end the same epoch. */
    private Script epoch() {
        return rejoinAndChange().vote().at(2).order().checkpoint().beginEpoch(new View(1));
    }

    /** An epoch ends as in {@link #epoch}, but one replica misses the last batch of the epoch, and fetches the state. */
    private Script epochAndTransfer(int behind) {
        Script script = rejoinAndChange();
        if (protocol == Protocol.PBFT) {
            script.vote(); // In MinBFT, the primary's vote and its own have committed the REJOIN already.
        }
        return script.without(behind, steps -> steps.calmly(calm -> calm.at(2).order()))
                .checkpoint()
                .fetchState(behind)
                .beginEpoch(new View(1));
    }

    /** The primary proposes the liar's REJOIN at position 1, and a change at position 2. */
    private Script rejoinAndChange() {
        Script script = new Script(protocol, false).openForChange(2).withCrash();
        return script.exchange(script.replicas(), REJOIN).propose().request(2);
    }

    /** A replica loses its store. Its REJOIN meets a reconfiguration, and is not ordered if that is older. */
    private Script rejoin(int withoutStore, boolean hasVoted) {
        Script script = new Script(protocol, false).openForChange(2).withCrash();
        if (hasVoted) {
            script.request(2).propose().loseStore(withoutStore).tick().tick();
        } else {
            script.loseStore(withoutStore).tick().tick().request(2).propose();
        }
        return script.exchange(script.replicas(), REJOIN)
                .vote()
                .at(2)
                .order()
                .checkpoint()
                .beginEpoch(new View(1));
    }

    /** One client writes, and reads what it has written without ordering that. */
    private Script client() {
        return new Script(protocol, true).open(0, A).request(0).order().reply(0).fastRead(0, "get x");
    }
}
