package dev.quorate.core.map;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ScrubberTest {
    @Test
    void theStepsOfARoundReadEveryNodeIncludingLargeValues() {
        Tree tree = Tree.empty(NodeSource.NONE);
        for (int i = 0; i < 250; i++) {
            tree = tree.put(
                    Bytes.wrap(new byte[] {(byte) i}),
                    Bytes.wrap(new byte[i % 2 == 0 ? 500 : 20_000]),
                    SequenceNumber.ZERO);
        }
        Map<Link, Bytes> sealed = new HashMap<>();
        MapRoot root = tree.seal(sealed).orElseThrow();
        Map<NodeId, Node> nodes = new HashMap<>();
        sealed.forEach((link, content) -> nodes.put(link.id(), Node.parse(content)));
        Set<NodeId> read = new HashSet<>();
        Scrubber scrubber = new Scrubber();

        for (int step = 0; step < 3; step++) {
            scrubber.step(root, id -> {
                read.add(id);
                return nodes.get(id);
            });
        }

        assertThat(scrubber.rounds()).isEqualTo(1);
        assertThat(read).isEqualTo(nodes.keySet());
    }
}
