package dev.quorate.core.smr.policy.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.TestParts;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** For how many status intervals a client's next megabyte waits, once its last one is ordered. */
class BlockingRequestsTest extends TestParts {
    private static final int MEGABYTE = 1_000_000;
    private static final Request LARGE =
            new Request(new RequestId(new ClientId(0), 1, 1), Bytes.wrap(new byte[MEGABYTE]));

    BlockingRequestsTest() {
        use(4, Limits.defaults());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "small calls get as long as it took,      20, true,  100,     20",
        "bulk gets three times as long,           20, true,  100000,  60",
        "requests of its own size get no more,    20, true,  1000000, 20",
        "a gap that nobody uses ends,             20, true,  0,       2",
        "a client that has blocked nobody goes on, 20, false, 100,     0",
        "half a timeout blocks nobody,            5,  true,  100,     0"
    })
    void theGapIsForTheOthers(String name, int tookTicks, boolean haveOthersWaited, int openBytes, int gapTicks) {
        parts.pacing.blocking.onProposed(LARGE);
        repeat(tookTicks, parts.pacing.blocking::onTick);
        if (haveOthersWaited) {
            parts.pool.offer(request(1, 1, 1), 0);
        }
        parts.pacing.blocking.onScheduled(List.of(LARGE));
        if (openBytes > 0) {
            parts.pacing.pipeline.onProposed(seq(1), 0, openBytes, Long.MAX_VALUE);
        }
        assertThat(parts.pacing.blocking.holdsBack(LARGE.client(), 100)).isFalse();
        assertThat(parts.pacing.blocking.holdsBack(new ClientId(1), MEGABYTE)).isFalse();

        int ticks = 0;
        for (; ticks < 1_000 && parts.pacing.blocking.holdsBack(LARGE.client(), MEGABYTE); ticks++) {
            parts.pacing.blocking.onTick();
        }

        assertThat(ticks).isEqualTo(gapTicks);
    }
}
