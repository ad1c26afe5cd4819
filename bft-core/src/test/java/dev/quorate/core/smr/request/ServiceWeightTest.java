package dev.quorate.core.smr.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.quorate.core.ClientId;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.policy.admission.AdmissionQueue;
import dev.quorate.core.smr.policy.admission.RequestPool;
import dev.quorate.core.smr.policy.admission.ServiceTimes;
import dev.quorate.core.wire.Verified;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceWeightTest extends TestParts {
    private static final long MILLI = 1_000_000;

    private final ServiceTimes times = new ServiceTimes(keys.config());
    private final RequestPool pool = new RequestPool(keys.config().limits(), times::weightInAdvance);

    /** Client 0 has made a costly call on an idle cluster. Later it calls again, beside a busy neighbour with calls of 20 ms. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3_000})
    void aCallOnAnIdleClusterDoesNotDelayItsClientsNextOne(int millis) {
        use(0, millis);
        use(1, 20);
        pool.offer(request(1, 1, 1), 0);
        pool.offer(request(0, 1, 1), 0);

        long waitedMillis = 0;
        for (long number = 1; ; number++) {
            pool.offer(request(1, 1, number + 1), number - 1);
            Verified<Request> next = pool.nextBatch(1, Integer.MAX_VALUE, (client, bytes) -> false, any -> true)
                    .get(0);
            if (next.message().client().value() == 0) {
                break;
            }
            pool.settle(next.message().id(), number);
            use(1, 20);
            waitedMillis += 20;
        }
        assertThat(waitedMillis).isLessThanOrEqualTo(20);
    }

    private void use(int client, long millis) {
        times.add(new ClientId(client), millis * MILLI, millis * MILLI, 1);
        pool.charge(new ClientId(client), times.weight(millis * MILLI), times.weight(millis * MILLI));
    }

    /** Client 0 keeps its mean low, by nine instant calls for each one of 200 ms. */
    @Test
    void clientsThatKeepWaitingGetEqualTimeWhateverTheirCallsCost() {
        long[] usedMillis = new long[2];
        pool.offer(request(0, 1, 1), 0);
        pool.offer(request(1, 1, 1), 0);
        repeat(400, () -> {
            RequestId served = pool.nextBatch(1, Integer.MAX_VALUE, (any, bytes) -> false, any -> true)
                    .get(0)
                    .message()
                    .id();
            int client = served.client().value();
            pool.settle(served, served.number());
            pool.offer(request(client, 1, served.number() + 1), served.number());
            long millis = client == 1 ? 50 : served.number() % 10 == 0 ? 200 : 0;
            use(client, millis);
            usedMillis[client] += millis;
        });
        assertThat(usedMillis[0]).isCloseTo(usedMillis[1], within(400L));
    }

    /** Three clients have had one call of 600 ms. Each leaves a request whose predecessor is missing, so the service has nothing to do. */
    @ParameterizedTest
    @ValueSource(ints = {0, 600})
    void requestsThatCannotBeOrderedDoNotCloseAnIdlePrimarysAdmission(int millis) {
        AdmissionQueue queue = new AdmissionQueue(keys.config(), pool, parts.sessions, times);
        ClientId correct = new ClientId(3);
        times.add(correct, 0, 0, 1_000);
        for (int client = 0; client < 3; client++) {
            use(client, millis);
            pool.offer(request(client, 1, 2), 0);
        }
        assertThat(pool.hasReady()).isFalse();

        int granted = 0;
        for (int session = 1; session <= 16; session++) {
            queue.add(
                    new RequestId(correct, session, RequestId.QUESTION),
                    new Reservation(new RequestId(correct, session, 1), 100_000, false));
        }
        for (int tick = 0; tick < 200; tick++) {
            for (int session = 1; session <= 16; session++) {
                if (session > granted) {
                    queue.add(
                            new RequestId(correct, session, RequestId.QUESTION),
                            new Reservation(new RequestId(correct, session, 1), 100_000, false));
                }
            }
            queue.onTick(true, 0);
            while (queue.poll().isPresent()) {
                granted++;
            }
        }
        assertThat(granted).isEqualTo(16);
    }
}
