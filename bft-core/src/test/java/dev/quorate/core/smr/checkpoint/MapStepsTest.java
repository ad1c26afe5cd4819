package dev.quorate.core.smr.checkpoint;

import static dev.quorate.core.RejectionReason.QUOTA_EXCEEDED;
import static dev.quorate.core.RejectionReason.UNEXPECTED;
import static dev.quorate.core.RejectionReason.WRONG_DIGEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.quorate.core.CallRules;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.StateMap;
import dev.quorate.core.map.MapRoot;
import dev.quorate.core.map.MapStore;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.map.NodeImport;
import dev.quorate.core.map.NodeSource;
import dev.quorate.core.map.Tree;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How replica 1 fetches, serves, releases and repairs states with a map. The map's root is a leaf with large values. */
class MapStepsTest extends TestParts {
    private static final int VALUES = 20;
    private static final int FIRST_MAP_PART = 2;

    private final StateTransfer transfer = parts.stateTransfer;
    private final MapUpkeep upkeep = new MapUpkeep(seq(0), parts.checkpoints, transfer, parts.effects);
    private final MapStore peers = MapStore.inMemory();
    private final MapStore own = MapStore.inMemory();
    private final MapRoot root;
    private final StateImage state;

    MapStepsTest() throws IOException {
        Tree tree = Tree.empty(NodeSource.NONE);
        for (int i = 0; i < VALUES; i++) {
            tree = tree.put(Bytes.wrap(new byte[] {(byte) i}), Bytes.wrap(new byte[StateMap.MAX_VALUE_BYTES]), seq(1));
        }
        root = peers.writeCheckpoint(seq(4), tree).orElseThrow();
        state = state().with(Optional.of(root));
    }

    /** Fetches the image of the state at a checkpoint, and returns the first step of its map's import. */
    private Effect.ImportNodes begin(long at) {
        stable(at, state.root(seq(at)));
        transfer.start(parts.checkpoints.certificate());
        Step manifest = receive(new StatePart(id(2), seq(at), 0, state.part(0)));
        List.of(0, 3).forEach(peer -> receive(new StatePart(id(peer), seq(at), 0, state.part(0))));
        receive(new StatePart(id(2), seq(at), 1, state.part(1)));
        return manifest.of(Effect.ImportNodes.class).get(0);
    }

    private Step receive(StatePart part) {
        return step(() -> transfer.onPart(sealed(part)));
    }

    private Step answer(Effect.Send send, UnaryOperator<Bytes> change) {
        FetchState fetch = (FetchState) send.message().message();
        Bytes content = change.apply(peers.readForPeer(fetch.nodes()));
        return receive(new StatePart(send.to(), fetch.sequenceNumber(), fetch.part(), content, fetch.nodes()));
    }

    private Step imports(Effect.ImportNodes step) throws IOException {
        NodeImport.Progress progress =
                own.importNodes(step.sequenceNumber(), step.root(), step.isFirst(), step.arrived(), step.room());
        step();
        return new Step(bare.handle(new Event.NodesImported(step.fetch(), progress)));
    }

    /** Carries out the steps of the import and answers all requests. Returns the state that is installed. */
    private Effect.InstallState finish(Effect first) throws IOException {
        Deque<Effect> open = new ArrayDeque<>(List.of(first));
        while (!(open.element() instanceof Effect.InstallState)) {
            Effect next = open.remove();
            Step step = next instanceof Effect.Send send
                    ? answer(send, UnaryOperator.identity())
                    : imports((Effect.ImportNodes) next);
            open.addAll(step.effects());
        }
        assertThat(open).hasSize(1);
        return (Effect.InstallState) open.element();
    }

    // --- fetching

    @Test
    void theStateIsInstalledOnlyWhenItsWholeMapIsInTheEngine() throws IOException {
        Effect.InstallState install = finish(begin(4));

        assertThat(install.image().root(seq(4))).isEqualTo(state.root(seq(4)));
        assertThat(own.statistics().fetchedBytes())
                .isEqualTo(peers.statistics().servedBytes())
                .isGreaterThan(VALUES << 20);
    }

    @Test
    void aManifestWithoutItsMapOrWithAnotherIsALie() {
        stable(4, state.root(seq(4)));
        transfer.start(parts.checkpoints.certificate());
        StateImage other = state.with(Optional.of(new MapRoot(root.node(), root.size() + 1, root.bytes())));

        assertThat(receive(new StatePart(id(2), seq(4), 0, state().part(0))).rejections())
                .containsExactly(WRONG_DIGEST);
        assertThat(receive(new StatePart(id(3), seq(4), 0, other.part(0))).rejections())
                .containsExactly(WRONG_DIGEST);
    }

    @Test
    void theBackupsAreAskedForOneLargeValueEachAtFirst() throws IOException {
        Effect.Send forRoot = imports(begin(4)).of(Effect.Send.class).get(0);
        Step rootArrives = answer(forRoot, UnaryOperator.identity());

        List<Effect.Send> forValues =
                imports(rootArrives.of(Effect.ImportNodes.class).get(0)).of(Effect.Send.class);

        assertThat(forValues).extracting(Effect.Send::to).containsExactly(id(2), id(3));
        assertThat(answer(forValues.get(0), UnaryOperator.identity()).of(Effect.ImportNodes.class))
                .hasSize(1);
        assertThat(answer(forValues.get(1), UnaryOperator.identity()).of(Effect.ImportNodes.class))
                .as("one step at a time")
                .isEmpty();
    }

    @Test
    void noMoreIsAskedForThanFitsIntoMemory() throws IOException {
        Step rootArrives = answer(imports(begin(4)).of(Effect.Send.class).get(0), UnaryOperator.identity());
        List<Effect.Send> forValues = new ArrayList<>(
                imports(rootArrives.of(Effect.ImportNodes.class).get(0)).of(Effect.Send.class));
        for (int i = 0; i < forValues.size(); i++) {
            forValues.addAll(answer(forValues.get(i), UnaryOperator.identity()).of(Effect.Send.class));
        }
        assertThat(forValues).hasSize(8);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1})
    void aWrongShortOrLongPartIsALieAndGoesToAnotherPeer(int addedBytes) throws IOException {
        Effect.Send first = imports(begin(4)).of(Effect.Send.class).get(0);

        Step lie = answer(first, content -> {
            byte[] changed = Arrays.copyOf(content.unsafeArray(), content.length() + addedBytes);
            changed[1] ^= (byte) (addedBytes == 0 ? 1 : 0);
            return Bytes.wrap(changed);
        });

        assertThat(lie.rejections()).containsExactly(WRONG_DIGEST);
        assertThat(lie.of(Effect.ImportNodes.class)).isEmpty();
        Effect.Send second = lie.of(Effect.Send.class).get(0);
        assertThat(second.to()).isNotEqualTo(first.to());
        assertThat(finish(second).image().map()).contains(root);
    }

    @Test
    void anAnswerForOtherNodesUnderTheSameNumberIsNoLie() throws IOException {
        Effect.Send forRoot = imports(begin(4)).of(Effect.Send.class).get(0);

        assertThat(receive(new StatePart(forRoot.to(), seq(4), FIRST_MAP_PART, state.part(1)))
                        .rejections())
                .containsExactly(UNEXPECTED);
        assertThat(answer(forRoot, UnaryOperator.identity()).rejections()).isEmpty();
    }

    @Test
    void aStepOfAnEarlierTargetIsIgnored() throws IOException {
        Effect.ImportNodes earlier = begin(4);
        Effect.ImportNodes later = begin(8);

        assertThat(imports(earlier).effects()).isEmpty();
        assertThat(finish(later).sequenceNumber()).isEqualTo(seq(8));
    }

    // --- serving

    private Step isAsked(int peer, List<NodeId> nodes) {
        return step(() -> parts.stateSource.onFetch(sealed(new FetchState(id(peer), seq(4), FIRST_MAP_PART, nodes))));
    }

    @Test
    void theEngineReadsOnlySoManyPartsForAPeerAtATime() {
        List<NodeId> nodes = List.of(root.node());
        FetchState request =
                (FetchState) isAsked(2, nodes).of(Effect.ReadNodes.class).get(0).request();
        repeat(31, () -> assertThat(isAsked(2, nodes).rejections()).isEmpty());
        parts.stateSource.onTick();

        assertThat(isAsked(2, nodes).rejections()).containsExactly(QUOTA_EXCEEDED);
        assertThat(isAsked(3, nodes).rejections()).isEmpty();

        Bytes content = peers.readForPeer(nodes);
        Step read = step(() -> parts.stateSource.onRead(request, content));
        assertThat(read.of(Effect.Send.class).get(0).message().message())
                .isEqualTo(new StatePart(SELF, seq(4), FIRST_MAP_PART, content, nodes));
        assertThat(isAsked(2, nodes).rejections()).isEmpty();
    }

    @Test
    void manySmallNodesUseUpAPeersBudgetLikeLargeOnes() {
        List<NodeId> nodes = Collections.nCopies(FetchState.MAX_NODES, root.node());
        repeat(22, () -> assertThat(isAsked(2, nodes).rejections()).isEmpty());

        assertThat(isAsked(2, nodes).rejections()).containsExactly(QUOTA_EXCEEDED);
    }

    @Test
    void aPartHasBoundedNodesAndBytes() {
        NodeId huge = NodeId.split(Bytes.fromHex("7f".repeat(NodeId.BYTES))).get(0);

        assertThatIllegalArgumentException().isThrownBy(() -> isAsked(2, List.of(huge)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> isAsked(2, Collections.nCopies(FetchState.MAX_NODES + 1, root.node())));
    }

    // --- upkeep

    private List<Effect> discards(long stable) {
        return step(() -> upkeep.onDiscarded(seq(stable))).effects();
    }

    @Test
    void theStoredTheLeasedAndTheFetchedStateAreNotReleased() {
        parts.checkpoints.states().add(seq(4), state);
        assertThat(discards(8)).containsExactly(new Effect.ReleaseMaps(seq(4), List.of()));

        isAsked(2, List.of(root.node()));
        parts.checkpoints.states().add(seq(16), state);
        assertThat(discards(12)).containsExactly(new Effect.ReleaseMaps(seq(12), List.of(seq(4))));

        begin(8);
        assertThat(discards(12)).isEmpty();
    }

    @Test
    void theStoredStateIsNotReleasedBeforeTheFetchedOneIsStored() throws IOException {
        parts.checkpoints.states().add(seq(4), state("older").with(Optional.of(root)));
        stable(8, state.root(seq(8)));
        transfer.start(parts.checkpoints.certificate());
        finish(receive(new StatePart(id(2), seq(8), 0, state.part(0))).effects().get(0));

        assertThat(discards(12)).as("a restart would still find the state at 4").isEmpty();

        transfer.onInstalled();
        assertThat(step(() -> upkeep.onInstalled(new Event.StateInstalled(seq(8), true)))
                        .effects())
                .containsExactly(new Effect.ReleaseMaps(seq(8), List.of()));
    }

    @Test
    void aStateThatIsStoredAfterItBecameStableReleasesTheOlderOnes() {
        parts.checkpoints.states().add(seq(4), state);
        discards(8);

        parts.checkpoints.states().add(seq(8), state);
        assertThat(step(upkeep::onTick).effects()).containsExactly(new Effect.ReleaseMaps(seq(8), List.of()));

        parts.checkpoints.states().add(seq(12), state);
        assertThat(step(upkeep::onTick).effects()).isEmpty();
    }

    @Test
    void aStateIsReleasedWhenItsBackupEndsThoughNoCheckpointFollows() {
        parts.checkpoints.states().add(seq(8), state);
        parts.checkpoints.states().holdForBackup(Optional.of(seq(4)));
        assertThat(discards(8)).containsExactly(new Effect.ReleaseMaps(seq(8), List.of(seq(4))));

        parts.checkpoints.states().holdForBackup(Optional.empty());

        assertThat(step(upkeep::onTick).effects()).containsExactly(new Effect.ReleaseMaps(seq(8), List.of()));
    }

    @Test
    void aMapThatWasEmptiedBeforeARestartOrTheEndOfAnEpochIsReleasedAfterIt() throws IOException {
        MapService service = new MapService() {
            @Override
            protected byte[] execute(Operation operation, StateMap map) {
                return new byte[0];
            }
        };
        service.serviceMap().attach(peers);
        ServiceRunner runner = new ServiceRunner(service, CallRules.newest(), 0);
        StateImage emptied = state("");
        parts.checkpoints.states().recover(new TreeMap<>(Map.of(seq(4), state, seq(8), emptied)));
        discards(8);

        Event.StateInstalled installed = runner.install(new Effect.InstallState(seq(8), emptied));
        for (Effect.ReleaseMaps release :
                step(() -> upkeep.onInstalled(installed)).of(Effect.ReleaseMaps.class)) {
            runner.maps().run(release);
        }

        assertThat(peers.find(root.node())).isEmpty();
    }

    @Test
    void withoutAMapThereIsNoUpkeep() {
        parts.checkpoints.states().add(seq(4), state());

        assertThat(discards(4)).isEmpty();
        assertThat(step(() -> repeat(3 * MapUpkeep.SCRUB_TICKS, upkeep::onTick)).effects())
                .isEmpty();
    }

    @Test
    void oneStepOfScrubbingIsUnderWayAtATime() {
        parts.checkpoints.states().add(seq(4), state);
        for (int round = 0; round < 2; round++) {
            assertThat(step(() -> repeat(MapUpkeep.SCRUB_TICKS - 1, upkeep::onTick))
                            .effects())
                    .isEmpty();
            assertThat(step(() -> repeat(3 * MapUpkeep.SCRUB_TICKS, upkeep::onTick))
                            .effects())
                    .containsExactly(new Effect.Scrub());
            upkeep.onScrubbed();
        }
    }

    // --- repair

    @Test
    void aDamagedReplicaStopsVotingAndGoesOnFromTheStableStateThoughItsServiceDroppedABatch() throws IOException {
        executeUpTo(5);
        schedule(batch(1));

        assertThat(step(() -> repeat(2, () -> transfer.onDamaged("why"))).notices(Notice.StateDamaged.class))
                .containsExactly(new Notice.StateDamaged("why"));
        assertThat(parts.mode.get()).isEqualTo(Mode.DIVERGED);
        assertThat(step(() -> schedule(batch(2))).effects()).isEmpty();

        finish(begin(4));
        assertThat(step(transfer::onInstalled).of(Effect.Halt.class)).isEmpty();
        assertThat(parts.mode.get()).isEqualTo(Mode.NORMAL);
        assertThat(step(() -> executeUpTo(6)).of(Effect.Halt.class)).isEmpty();
        assertThat(parts.execution.executed()).isEqualTo(seq(6));
    }

    @Test
    void aStoredStateWhoseMapIsGoneIsFetchedAgain() throws IOException {
        stable(4, state.root(seq(4)));
        transfer.recover(new TreeMap<>(Map.of(seq(4), state)));

        transfer.onNotInstalled("why");

        assertThat(transfer.isRunning()).isFalse();
        assertThat(parts.mode.get()).isEqualTo(Mode.DIVERGED);
        transfer.start(parts.checkpoints.certificate());
        finish(receive(new StatePart(id(2), seq(4), 0, state.part(0))).effects().get(0));
        assertThat(transfer.onInstalled()).isTrue();
    }
}
