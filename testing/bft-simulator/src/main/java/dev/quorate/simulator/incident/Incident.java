package dev.quorate.simulator.incident;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.ClientId;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.OperationGenerator;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.workload.SimService;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * What a seed draws for a run with operators.
 *
 * @param splits whether the poison request writes something else at each replica; otherwise it halts them
 * @param hasKeys whether clients make and repeat calls with a key
 * @param isBadCallKeyed whether the poison request is among those
 * @param calmShare the part of the fault phase that passes before the first poison request
 */
public record Incident(boolean splits, Remedy remedy, boolean hasKeys, boolean isBadCallKeyed, double calmShare) {
    /** The client whose call meets the flaw. */
    public static final ClientId CULPRIT = new ClientId(0);

    /** An application makes the poison request itself. */
    public static final Incident OF_APPLICATION = new Incident(false, Remedy.RECOVER, false, false, 0);

    private static final int KEYS = 8;

    /** The ways out that docs/operate/bad-calls.md and recovering.md name. */
    public enum Remedy {
        RESTART,
        RECOVER,
        RESTORE
    }

    public static Incident draw(Seed seed) {
        Randomness random = seed.stream("swarm: incident");
        Remedy remedy = random.chance(0.7) ? Remedy.RECOVER : random.pick(List.of(Remedy.RESTART, Remedy.RESTORE));
        return new Incident(
                remedy != Remedy.RESTART && random.chance(0.5),
                remedy,
                true,
                random.chance(0.7),
                0.7 * random.fraction());
    }

    /** The calls of correct clients. There are few keys, so most calls with a key are repetitions. */
    public OperationGenerator operations(World world, RunPlan plan) {
        return random -> {
            if (world.now() >= calmShare * plan.faultPhaseNanos() && random.chance(0.2)) {
                return isBadCallKeyed
                        ? withKey(FlawedCode.BAD_CALL)
                        : Bytes.wrap(FlawedCode.BAD_CALL.getBytes(StandardCharsets.US_ASCII));
            }
            return hasKeys && random.chance(0.4)
                    ? withKey(FlawedCode.BOOKING + random.below(KEYS))
                    : SimService.randomOperation(random);
        };
    }

    private static Bytes withKey(String call) {
        return Bytes.wrap(new CallKey(call)
                .on(new Echo())
                .invoke(call.getBytes(StandardCharsets.US_ASCII))
                .join());
    }

    /** Returns the bytes that a client would send. */
    private static final class Echo implements BftClient {
        @Override
        public CompletableFuture<byte[]> invoke(byte[] operation) {
            return CompletableFuture.completedFuture(operation);
        }

        @Override
        public CompletableFuture<byte[]> read(byte[] operation) {
            return invoke(operation);
        }

        @Override
        public Map<ReplicaId, CompletableFuture<ReplicaStatus>> inspect() {
            return Map.of();
        }

        @Override
        public void close() {}
    }
}
