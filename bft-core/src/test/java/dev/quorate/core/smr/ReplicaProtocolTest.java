package dev.quorate.core.smr;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Unsigned;
import dev.quorate.core.View;
import dev.quorate.core.message.Prepare;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the driver hears from a protocol that only handles events, such as the one that follows a decision. */
class ReplicaProtocolTest extends TestParts {
    private final ReplicaProtocol plain = new ReplicaProtocol() {
        @Override
        public List<Effect> handle(Event event) {
            return bare.handle(event);
        }

        @Override
        public ProtocolStatus status() {
            return bare.status();
        }
    };

    @Test
    void itLosesNoPrepareAndReportsNeitherAnAbstentionNorResultsToReplay() {
        assertThat(plain.isSurplus(new Prepare(id(2), View.ZERO, seq(1), Unsigned.ROOT)))
                .isFalse();
        assertThat(plain.voting()).isEqualTo(Voting.NORMAL);
        assertThat(plain.hasResultsToReplay()).isFalse();
    }
}
