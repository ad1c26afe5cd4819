package dev.quorate.core.smr.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which names of clients pass from one epoch to the next. */
class RetentionTest {
    private static final ClientId REVOKED = new ClientId(0);
    private static final ClientId STAYING = new ClientId(1);

    private final ClusterConfig named = ClusterChange.of(
                    ConfigAndKeys.of(Protocol.PBFT, 4, 3, Limits.defaults()).config())
            .clientName(REVOKED, Optional.of("alpha"))
            .clientName(STAYING, Optional.of("beta"))
            .next();

    @Test
    void anEpochLeavesAllNamesAndTheNextKeepsOnlyThoseOfRevokedClients() {
        Retention left = Retention.NONE.leaving(named);
        ClusterConfig next = ClusterChange.of(named).removeClient(REVOKED).next();

        assertThat(left.names()).isEqualTo(Map.of(REVOKED, "alpha", STAYING, "beta"));
        assertThat(left.within(next).names()).isEqualTo(Map.of(REVOKED, "alpha"));
        assertThat(left.within(next).leaving(next)).isEqualTo(left);
    }
}
