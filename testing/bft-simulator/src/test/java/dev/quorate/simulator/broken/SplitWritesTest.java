package dev.quorate.simulator.broken;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallKey;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Protocol;
import dev.quorate.core.Versions;
import dev.quorate.core.client.ClientParts;
import dev.quorate.core.client.protocol.ClientProtocol;
import dev.quorate.core.message.Request;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.simulator.Seeds;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.SimulationResult;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.incident.Incident;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.CoreFactory;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A call that writes other data at each replica is acknowledged only if a reply lacks the digest of its writes. */
@Tag("long")
final class SplitWritesTest {
    /** Clients that get no digest for some requests. */
    private static CoreFactory withoutDigestFor(Predicate<Request> isUncovered) {
        return new CoreFactory() {
            @Override
            public ClientCore client(ClusterConfig config, Identity identity, long session) {
                ClientCore core = ClientCore.create(config, identity, session);
                ClientParts parts = new ClientParts() {
                    @Override
                    public Request askingForWrites(Request request, Versions versions) {
                        return isUncovered.test(request) ? request : super.askingForWrites(request, versions);
                    }
                };
                return new ClientCore(
                        core.id(),
                        core.validator(),
                        new ClientProtocol(config, core.id(), session, core.sealer(), parts),
                        core.sealer());
            }
        };
    }

    private static Simulation withOperators(Protocol protocol) {
        return Seeds.only(protocol, Feature.MAP, Feature.OPERATORS);
    }

    private static boolean splitsWithAKey(long seed) {
        Incident incident = Incident.draw(new Seed(seed));
        return incident.splits() && incident.isBadCallKeyed();
    }

    /** Finds a run that the fault breaks, and repeats it without the fault. */
    private static void assertIsFound(Protocol protocol, Supplier<Predicate<Request>> fault) {
        SimulationResult broken = LongStream.range(0, 1000)
                .filter(SplitWritesTest::splitsWithAKey)
                .limit(20)
                .mapToObj(seed -> withOperators(protocol)
                        .cores(withoutDigestFor(fault.get()))
                        .run(seed))
                .filter(run -> run.violation().isPresent())
                .findFirst()
                .orElseThrow();

        assertThat(broken.violation().orElseThrow().explanation()).contains("no two replicas have written the same");
        withOperators(protocol).run(broken.seed().value()).requireHolds();
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void repliesMustCoverWrites(Protocol protocol) {
        assertIsFound(protocol, () -> request -> true);
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void soMustTheRepliesToARetryWithAKey(Protocol protocol) {
        assertIsFound(protocol, () -> {
            Set<Object> sent = new HashSet<>();
            return request -> CallKey.isKeyed(request.operation())
                    && request.client().equals(Incident.CULPRIT)
                    && !sent.add(request.operation());
        });
    }
}
