package dev.quorate.simulator.incident;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Decision;
import dev.quorate.core.Limits;
import dev.quorate.core.NumberRanges;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.OperationsDigest;
import dev.quorate.simulator.observation.Violation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RevisedHistoryTest {
    private static final ClientId CLIENT = new ClientId(0);
    private static final RequestId REQUEST = new RequestId(CLIENT, 1, 1);
    private static final SequenceNumber AT = new SequenceNumber(1);
    private static final Bytes CALL = Bytes.wrap("put x 1".getBytes(US_ASCII));
    private static final Result TOLD = Result.ok(Bytes.wrap("ok".getBytes(US_ASCII)));

    private static Observation.Executed batch(List<Result> results) {
        List<Operation> given = List.of(Operation.of(CLIENT, AT, CALL, CallRules.newest()));
        return new Observation.Executed(
                0, new ReplicaId(1), AT, List.of(REQUEST), OperationsDigest.of(given), given, results);
    }

    @ParameterizedTest
    @CsvSource({"1, false,", "2, false, no-halt", "1, true, no-halt"})
    void onlyTheReplayOfASplittingCallMayHalt(long struckAt, boolean restarts, String violated) throws Exception {
        ClusterConfig config = Members.create(
                        new Seed(0), Protocol.PBFT, SimulatedSignatures.NAME, 4, 1, Limits.defaults())
                .config();
        FlawedCode code =
                new FlawedCode(new Incident(true, Incident.Remedy.RECOVER, false, false, 0), false, Optional.empty());
        Bytes poison = Bytes.wrap(FlawedCode.BAD_CALL.getBytes(US_ASCII));
        code.deployed().execute(Operation.of(CLIENT, new SequenceNumber(struckAt), poison, CallRules.newest()));
        RevisedHistory history = new RevisedHistory(code, config, Set.of(CLIENT));
        ReplicaId replica = new ReplicaId(1);
        history.observe(new Observation.Submitted(0, REQUEST, CALL));
        history.observe(batch(List.of(TOLD)));
        if (restarts) {
            history.observe(new Observation.Restarted(0, replica, true));
        }

        Optional<Violation> found = history.observe(
                new Observation.ReplicaHalted(0, replica, Effect.Halt.Cause.CHANGED_RESULTS, "", Optional.empty()));

        assertThat(found.map(Violation::invariant)).isEqualTo(Optional.ofNullable(violated));
    }

    @ParameterizedTest
    @CsvSource({"true, 1,", "false, 1,", "true, 2, linearizability", "false, 2, acknowledged-survives"})
    void anAcknowledgedCallMayBeRefusedOrDroppedOnlyIfItIsListed(boolean isRefused, String listed, String violated) {
        ClusterConfig config = Members.create(
                        new Seed(0), Protocol.PBFT, SimulatedSignatures.NAME, 4, 1, Limits.defaults())
                .config();
        RevisedHistory history = new RevisedHistory(
                new FlawedCode(new Incident(false, Incident.Remedy.RECOVER, false, false, 0), false, Optional.empty()),
                config,
                Set.of(CLIENT));
        for (Observation step : List.of(
                new Observation.Invoked(0, CLIENT, 1, 1, CALL),
                new Observation.Submitted(0, REQUEST, CALL),
                batch(List.of(TOLD)),
                new Observation.Completed(0, CLIENT, 1, 1, TOLD, Optional.of(REQUEST)))) {
            assertThat(history.observe(step)).isEmpty();
        }
        Decision.Terms terms = new Decision.Terms(List.of(), NumberRanges.NONE, Optional.of(SequenceNumber.ZERO));

        Optional<Violation> found = history.revise(
                new Revision(
                        SequenceNumber.ZERO,
                        isRefused ? List.of(batch(List.of())) : List.of(),
                        terms,
                        NumberRanges.parse(listed),
                        NumberRanges.parse("1")), // Being unrecorded is no excuse: no RESULTS were left unsynced.
                Optional.empty());

        assertThat(found.map(Violation::invariant)).isEqualTo(Optional.ofNullable(violated));
    }
}
