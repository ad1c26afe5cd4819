package dev.quorate.core.smr.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.policy.timeout.RenewalDelay;
import dev.quorate.usig.UsigIdentity;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Label;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** How often epochs end for those who say that they have forgotten everything. K = 4, L = 8: four windows are 32 positions. */
class RejoinsTest {
    private static final Limits LIMITS =
            Limits.defaults().with(Limit.CHECKPOINT_INTERVAL, 4).with(Limit.WINDOW, 8);
    private static final long DISTANCE = 32;

    private final ConfigAndKeys keys = ConfigAndKeys.of(Protocol.PBFT, 7, 1, LIMITS);
    /** From level 3 on, markers make positions cheap, so only {@link RenewalDelay} keeps rejoins apart. */
    private final ConfigAndKeys level2 = keys.atLevel(2);

    private final ConfigAndKeys minKeys = ConfigAndKeys.of(Protocol.MINBFT, 5, 1, LIMITS);

    @Test
    @DisplayName("C6 the epoch ends for a replica at the next checkpoint, if it ended for nobody before")
    void c6TheFirstRejoin() {
        Replicated first = new Replicated(keys, keys.config());
        first.rejoin(3, 2);
        assertThat(first.end.at()).isEqualTo(new SequenceNumber(4));
    }

    @Test
    @DisplayName("X4 for one replica that says REJOIN in each epoch they have four windows each")
    void x4OneReplicaThatRejoinsForEverBelowLevel3() {
        Replicated now = new Replicated(level2, level2.config());
        now.rejoin(3, 1);
        for (int epochs = 0; epochs < 5; epochs++) {
            now = now.next();
            SequenceNumber begin = now.config.epoch().begin();
            now.rejoin(3, begin.next().value());
            assertThat(now.end.at()).isGreaterThanOrEqualTo(begin.plus(DISTANCE));
        }
    }

    /** Each of them has four windows between two epochs that end for it alone. */
    @Property(tries = 20, seed = "1")
    @Label("X4 f replicas that say REJOIN whenever they like end no more than f epochs in four windows")
    void x4FReplicasThatRejoinForEverBelowLevel3(@ForAll @Size(20) List<@IntRange(min = 1, max = 3) Integer> choices) {
        Replicated now = new Replicated(level2, level2.config());
        for (int choice : choices) {
            long at = now.config.epoch().begin().value();
            for (int faulty = 0; faulty < 2; faulty++) {
                if ((choice >> faulty & 1) == 1) {
                    now.rejoin(faulty, ++at);
                }
            }
            now = now.next();
        }
        assertThat(now.config.epoch().begin().value()).isGreaterThanOrEqualTo((choices.size() / 2 - 1) * DISTANCE);
    }

    @Test
    @DisplayName("C6 a replica that rejoins does not wait for a faulty one that does so again and again")
    void c6AnotherOneDoesNotWaitBelowLevel3() {
        Replicated second = new Replicated(level2, level2.config());
        second.rejoin(3, 1);
        second = second.next();
        second.rejoin(3, 5);
        assertThat(second.end.at()).isGreaterThanOrEqualTo(new SequenceNumber(1 + DISTANCE));
        second.rejoin(4, 9);
        assertThat(second.end.at()).isEqualTo(new SequenceNumber(12));
        assertThat(second.renewal().nonces().keySet()).hasSize(2);
    }

    /** Whoever got its state in between knew nothing of the first one, and would have ended the epoch alone. */
    @Test
    @DisplayName("C6 what follows from a REJOIN is the same for those who have restarted since another one was refused")
    void c6ARejoinAfterOneThatWasRefused() {
        Replicated one = new Replicated(minKeys, minKeys.config());
        UsigIdentity used = one.config.usig().orElseThrow().identities().get(3);
        one.rejoin(3, 1, used.encode());
        Replicated other = one.copy();
        UsigIdentity renewed = new UsigIdentity(used.provider(), 1, used.key(), used.attestation());

        one.rejoin(3, 6, renewed.encode());
        other.rejoin(3, 6, renewed.encode());

        assertThat(other.end.at()).isEqualTo(one.end.at());
        assertThat(other.encoded()).isEqualTo(one.encoded());
    }
}
