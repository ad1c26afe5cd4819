package dev.quorate.core.smr.policy.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.smr.TestParts;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Of four replicas, each admits 16,666 bytes in a status interval, and saves up those of twenty. */
class AdmissionQueueTest extends TestParts {
    /** What five status intervals admit. */
    private static final int BYTES = 5 * 16_666 - Limits.REQUEST_OVERHEAD;

    /** The client whose reservations are for repetitions. */
    private static final int REPEATER = 2;

    private final ServiceTimes times = new ServiceTimes(keys.config());
    private final AdmissionQueue queue = new AdmissionQueue(keys.config(), parts.pool, parts.sessions, times);

    private long carriedBytes;

    private boolean reserve(int client, long session, long number, int bytes) {
        ClientId id = new ClientId(client);
        return queue.add(
                new RequestId(id, session, RequestId.QUESTION),
                new Reservation(new RequestId(id, session, number), bytes, client == REPEATER));
    }

    private List<RequestId> admitted() {
        return Stream.generate(queue::poll)
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .toList();
    }

    private List<RequestId> admittedAfter(int ticks, boolean isPrimary) {
        repeat(ticks, () -> {
            parts.pool.tick();
            queue.onTick(isPrimary, carriedBytes);
        });
        return admitted();
    }

    private void reserveSmallCallsThatTake(int millis) {
        for (int client : new int[] {0, 1, 3}) {
            times.add(new ClientId(client), 100L * millis * 1_000_000, 0, 100);
            LongStream.rangeClosed(1, 16).forEach(session -> reserve(client, session, 1, 100));
        }
    }

    @Test
    void oneCostlyCallLongAgoDoesNotSlowItsClientsAdmission() {
        admittedAfter(1, true);
        times.add(new ClientId(0), 3_000_000_000L, 0, 1);
        times.add(new ClientId(1), 10_000_000_000L, 0, 10_000);
        LongStream.rangeClosed(1, 16).forEach(session -> reserve(0, session, 1, 100));

        assertThat(times.weightInAdmission(new ClientId(0))).isLessThan(1_000);
        assertThat(admitted()).hasSize(16);
    }

    @Test
    void aPrimaryAdmitsAboutASecondOfItsServicesTime() {
        admittedAfter(1, true);
        reserveSmallCallsThatTake(100);

        assertThat(admitted()).hasSizeBetween(8, 12);
    }

    @Test
    void aBackupAdmitsHalfOfWhatItsServiceCanDo() {
        reserveSmallCallsThatTake(100);
        admitted();

        assertThat(admittedAfter(40, false)).hasSizeBetween(19, 21);
    }

    /** Client 3 reserves all that it may, and uses up the savings. */
    private void crowd() {
        LongStream.rangeClosed(1, 16).forEach(session -> reserve(3, session, 1, BYTES));
        assertThat(admitted()).hasSize(4);
    }

    private int admittedAfterOrdering() {
        queue.onScheduled(List.of(new Request(request(0, 1, 1).message().id(), Bytes.wrap(new byte[84_000]))));
        return admitted().size();
    }

    @Test
    void anIdleReplicaAdmitsALoneReservationOfAnySizeButSavesUpNoMore() {
        admittedAfter(1_000, false);
        reserve(0, 1, 1, Integer.MAX_VALUE);
        assertThat(admitted()).hasSize(1);
        reserve(1, 1, 1, BYTES);
        assertThat(admitted()).isEmpty();
    }

    @Test
    void aBackupAdmitsAtAFixedRateWhateverIsOrdered() {
        crowd();
        assertThat(admittedAfter(50, false)).hasSize(10);
        assertThat(admittedAfterOrdering()).isZero();
    }

    /** So many clients reserve, each in its first session. */
    private void reserveOnce(int clients, int bytes) {
        IntStream.range(10, 10 + clients).forEach(client -> reserve(client, 1, 1, bytes));
    }

    private void arrive(int client) {
        RequestId id = new RequestId(new ClientId(client), 1, 1);
        parts.pool.offer(keys.clientSealer(client).seal(new Request(id, Bytes.EMPTY)), 0);
    }

    @Test
    void aPrimaryGrantsAWindowOfTurnsAndAnotherForEachRequestThatArrives() {
        admittedAfter(1, true);
        reserve(0, 1, 1, BYTES);
        reserveOnce(20, BYTES);
        assertThat(admitted()).hasSize(4);
        assertThat(admittedAfter(5, true)).isEmpty();

        arrive(0);

        assertThat(admitted()).hasSize(1);
    }

    @Test
    void theWindowIsWhatThePrimaryOrdersInASecond() {
        admittedAfter(1, true);
        queue.onScheduled(List.of(large(1, 8, 1_000_000), large(1, 9, 1_000_000)));
        reserveOnce(20, BYTES);

        assertThat(admitted()).hasSize(12);
    }

    /** A rate that rose meanwhile would flood the downlink, where the requests may still be on their way. */
    @Test
    void unusedTurnsLeaveTheWindowAfterASecondAndNeverWidenIt() {
        admittedAfter(1, true);
        reserveOnce(20, BYTES);
        assertThat(admitted()).hasSize(4);
        repeat(3, () -> {
            assertThat(admittedAfter(10, true)).isEmpty();
            assertThat(admittedAfter(1, true)).hasSize(4);
        });
    }

    @Test
    void aClientThatUsesNoTurnGetsHalfTheWindow() {
        admittedAfter(1, true);
        LongStream.rangeClosed(1, 16).forEach(session -> reserve(3, session, 1, 1_000_000));
        assertThat(admitted()).hasSize(1);
        reserveOnce(20, BYTES);

        assertThat(admitted()).hasSize(2);
    }

    @Test
    void turnsThatExceedTheWindowGoOneAtATime() {
        admittedAfter(1, true);
        reserve(0, 1, 1, 1_000_000);
        reserve(1, 1, 1, 1_000_000);
        assertThat(admitted()).hasSize(1);

        arrive(0);

        assertThat(admitted()).hasSize(1);
    }

    /** They always go first, so the window would never be empty. */
    @Test
    void smallUnusedTurnsDoNotKeepALargeOneOut() {
        admittedAfter(1, true);
        reserve(3, 1, 1, 1);
        reserve(0, 1, 1, 1_000_000);

        assertThat(admitted()).extracting(id -> id.client().value()).containsExactly(3, 0);
    }

    /** Every event looks at all open turns. */
    @Test
    void aClientHasNoMoreOpenTurnsThanItMayReserve() {
        admittedAfter(1, true);
        queue.onScheduled(List.of(large(1, 8, 1_000_000), large(1, 9, 1_000_000)));
        int turns = 0;
        for (long session = 1; session <= 1_000; session++) {
            reserve(3, session, 1, 1);
            turns += admitted().size();
        }

        assertThat(turns).isEqualTo(32);
    }

    @Test
    void onLinksThatCarryMoreTheWindowIsAsWide() {
        carriedBytes = 8_500_000;
        admittedAfter(1, true);
        reserveOnce(20, 1_000_000);

        assertThat(admitted()).hasSize(8);
    }

    @Test
    void aRepetitionTakesThePlaceOfTheTurnsThatItsRequestsFirstNeeded() {
        admittedAfter(1, true);
        reserve(0, 1, 1, 1_000_000);
        reserve(0, 2, 1, 1_000_000);
        assertThat(admitted()).hasSize(1);

        for (long session = 1; session <= 2; session++) {
            RequestId sent = new RequestId(new ClientId(0), session, 1);
            queue.add(new RequestId(sent.client(), 100 + session, RequestId.QUESTION), new Reservation(sent, 9, true));
        }

        assertThat(admitted()).extracting(RequestId::session).containsExactly(101L, 102L);
    }

    @Test
    void reservationsThatNobodyRepeatsCostNothing() {
        reserveOnce(40, BYTES);
        assertThat(admittedAfter(50, false)).hasSize(14);
        reserve(0, 1, 1, BYTES);
        reserve(1, 1, 1, BYTES);

        assertThat(admittedAfter(5, false)).hasSize(26 + 1);
    }

    private void offerLarge(long session) {
        parts.pool.offer(keys.clientSealer(1).seal(large(1, session, 100_000)), 0);
    }

    private static Request large(int client, long session, int bytes) {
        return new Request(new RequestId(new ClientId(client), session, 1), Bytes.wrap(new byte[bytes]));
    }

    /** A client sends three megabytes without a turn. */
    private void hoard(int client) {
        for (long session = 1; session <= 3; session++) {
            parts.pool.offer(keys.clientSealer(client).seal(large(client, session, 1_000_000)), 0);
        }
    }

    @Test
    void proposalsInFlightDoNotFillThePrimarysPool() {
        offerLarge(1);
        offerLarge(2);
        parts.pool.nextBatch(2, Integer.MAX_VALUE, (held, size) -> false, any -> true);
        admittedAfter(6, true);
        reserveOnce(20, BYTES);
        assertThat(admitted()).hasSize(4);

        assertThat(admittedAfter(11, true)).hasSize(4);
    }

    @Test
    void aPrimaryWithALongPoolAdmitsOnlyAShareOfWhatItOrders() {
        LongStream.rangeClosed(1, 4).forEach(this::offerLarge);
        crowd();
        admittedAfter(6, true);

        assertThat(admittedAfter(40, true)).isEmpty();
        assertThat(IntStream.range(0, 4).map(request -> admittedAfterOrdering()))
                .containsExactly(0, 0, 0, 1);
    }

    @Test
    void theBacklogOfOneClientClosesOnlyItsOwnTurns() {
        hoard(1);
        admittedAfter(6, true);
        queue.onScheduled(List.of(large(1, 8, 1_000_000), large(1, 9, 1_000_000)));
        for (long session = 11; session <= 26; session++) {
            reserve(1, session, 1, BYTES);
            reserve(3, session, 1, BYTES);
        }

        assertThat(admitted()).extracting(RequestId::client).hasSize(7).containsOnly(new ClientId(3));
    }

    @Test
    void besideTwoClientsWithABacklogAThirdGetsASixthOfWhatIsOrdered() {
        hoard(0);
        hoard(1);
        crowd();
        admittedAfter(6, true);

        assertThat(IntStream.range(0, 6).map(request -> admittedAfterOrdering()))
                .containsExactly(0, 0, 0, 0, 0, 1);
    }

    @Test
    void aClientThatFloodsIsBoundedAndDelaysNoOther() {
        crowd();
        assertThat(LongStream.range(100, 200).filter(session -> reserve(3, session, 1, BYTES)))
                .as("twelve of its 32 still wait")
                .hasSize(20);
        assertThat(reserve(3, 100, 1, BYTES)).as("a repetition needs no room").isTrue();
        reserve(0, 1, 1, BYTES - 1);

        assertThat(admittedAfter(5, false)).extracting(RequestId::client).containsExactly(new ClientId(0));
    }

    @ParameterizedTest
    @CsvSource({"1, 3, 10", "2, 0, 5"})
    void aTurnLapsesOnlyWhenTheLastRequestThatWantsItIsOrdered(long last, int next, int ticks) {
        crowd();
        reserve(0, 1, 1, BYTES - 1);
        reserve(0, 1, last, BYTES - 1);
        schedule(batch(1));

        assertThat(admittedAfter(ticks, false)).extracting(RequestId::client).containsExactly(new ClientId(next));
    }

    @Test
    void aTurnLapsesWhenItsRequestArrives() {
        crowd();
        reserve(0, 1, 1, BYTES - 1);
        parts.pool.offer(request(0, 1, 1), 0);

        assertThat(admittedAfter(10, false)).extracting(RequestId::client).containsExactly(new ClientId(3));
    }

    @Test
    void aRepetitionGoesFirstButIsChargedInFull() {
        crowd();
        LongStream.rangeClosed(1, 16).forEach(session -> reserve(REPEATER, session, 1, BYTES));

        assertThat(admittedAfter(50, false))
                .extracting(id -> id.client().value())
                .containsExactly(2, 3, 2, 3, 2, 3, 2, 3, 2, 3);
    }

    @Test
    void aClientThatKeepsReplacingItsReservationCostsOthersNoTurn() {
        crowd();
        RequestId question = new RequestId(new ClientId(0), 1, RequestId.QUESTION);
        int turns = 0;
        for (int tick = 0; tick < 50; tick++) {
            for (boolean repeats : new boolean[] {true, false}) {
                queue.add(question, new Reservation(request(0, 1, 1).message().id(), 1_000_000, repeats));
            }
            turns += admittedAfter(1, false).size();
        }
        assertThat(turns).isEqualTo(10);
    }

    @Test
    void aReservationThatGrowsLosesItsPlace() {
        crowd();
        reserve(0, 1, 1, 1);
        reserve(0, 1, 1, 1_000_000);

        assertThat(admittedAfter(25, false)).hasSize(5);
    }

    @Test
    void turnsThatOtherReplicasGiveAClientUseUpItsShareAndNoMore() {
        crowd();
        schedule(batch(1));
        int turns = 0;
        for (int round = 0; round < 40; round++) {
            reserve(0, 1, 1, BYTES / 5);
            turns += admittedAfter(1, false).size();
        }

        assertThat(turns).isBetween(4, 6);
    }
}
