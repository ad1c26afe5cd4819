package dev.quorate.core.smr.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.quorate.core.map.MapRoot;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.map.NodeImport;
import dev.quorate.core.map.SealedMap;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.proof.Prover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How the nodes of a map are grouped into parts, and when the import goes on. */
class MapFetchTest extends TestParts {
    private final MapRoot root = new SealedMap(Prover.numbered(3)).root();
    private final StateImage state = state().with(Optional.of(root));
    private final MapFetch fetch = new MapFetch(1, seq(4), root, 5, parts.effects);

    private static NodeId node(int length, byte... content) {
        ByteBuffer id = ByteBuffer.allocate(NodeId.BYTES)
                .putLong(4)
                .putInt(length)
                .put(Digest.sha256(content).toArray());
        return NodeId.split(Bytes.wrap(id.array())).get(0);
    }

    private List<Integer> want(List<NodeId> nodes, boolean hasMore) {
        step();
        return fetch.onStep(new NodeImport.Progress(nodes, hasMore, false));
    }

    @Test
    void aPartIsBoundedInNodesAndInBytes() {
        assertThat(want(Collections.nCopies(FetchState.MAX_NODES + 1, node(1)), false))
                .containsExactly(5, 6);
        assertThat(want(Collections.nCopies(3, node(StateImage.CHUNK_BYTES / 2)), false))
                .containsExactly(7, 8);
    }

    @Test
    void nodesThatHaveArrivedAreImportedOnce() {
        want(List.of(node(1, (byte) 1), node(1, (byte) 2)), false);

        assertThat(fetch.accept(5, Bytes.wrap(new byte[] {1, 2}))).isTrue();
        assertThat(step().of(Effect.ImportNodes.class)).hasSize(1);

        want(List.of(), false);
        assertThat(step().effects()).isEmpty();
    }

    @Test
    void x4TheImportNamesMoreNodesOnlyWhileThereIsRoom() {
        want(List.of(node(1)), true);
        assertThat(step().of(Effect.ImportNodes.class)).hasSize(1);

        want(Collections.nCopies(8, node(1 << 20)), true);
        assertThat(step().effects()).isEmpty();
    }

    @Test
    void x4TheImportPausesWhenItsRoomIsExactlyUsedUp() {
        int room = (int) step().of(Effect.ImportNodes.class).get(0).room();

        want(List.of(node(room - NodeImport.cost(node(1)) + 1)), true);

        assertThat(step().effects()).isEmpty();
    }

    /** The manifest of a state with a map arrives. Returns the engine's answer to the first step, which names one node and has more. */
    private Event.NodesImported beginTransfer() {
        stable(4, state.root(seq(4)));
        parts.stateTransfer.start(parts.checkpoints.certificate());
        Step manifest = step(() -> parts.stateTransfer.onPart(sealed(new StatePart(id(2), seq(4), 0, state.part(0)))));
        return new Event.NodesImported(
                manifest.of(Effect.ImportNodes.class).get(0).fetch(),
                new NodeImport.Progress(List.of(node(1)), true, false));
    }

    private Step imports(Event.NodesImported answer) {
        return step(() -> parts.stateTransfer.onImported(answer));
    }

    @Test
    void thePartsOfTheMapAreNumberedAfterTheChunks() {
        assertThat(imports(beginTransfer()).sent(FetchState.class))
                .containsExactly(new FetchState(SELF, seq(4), state.chunks().size() + 1, List.of(node(1))));
    }

    @Test
    void aStepOfTheLastTargetIsIgnoredBeforeTheNextManifestHasArrived() {
        Event.NodesImported late = beginTransfer();
        stable(8);
        parts.stateTransfer.start(parts.checkpoints.certificate());

        assertThat(imports(late).effects()).isEmpty();
    }

    @Test
    void aStepThatOutlastsItsTransferIsIgnored() {
        Event.NodesImported late = beginTransfer();
        executeUpTo(4);
        parts.stateTransfer.onTick();

        assertThat(imports(late).effects()).isEmpty();
    }

    @Test
    void aTruncatedNodeIdIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeId.split(Bytes.wrap(new byte[NodeId.BYTES + 1])))
                .withMessageContaining("node ids");
    }
}
