package dev.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Operation;
import dev.quorate.core.PredictingService;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.observation.Situation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How somebody simulates their own service. See docs/build/simulating.md, which quotes this. */
final class OwnServiceTest {
    /** A ticket office: {@code book NAME} takes a seat, {@code list} says who has one. */
    private static final class TicketOffice implements ReplicatedService {
        private final Collection<Guest> guests;

        private TicketOffice(Supplier<Collection<Guest>> collection) {
            guests = collection.get();
        }

        @Override
        public byte[] execute(Operation operation) {
            String[] words = operation.asString().split(" ", -1);
            if (words[0].equals("book")) {
                guests.add(new Guest(words[1] + "-" + guests.size()));
            }
            return names().getBytes(StandardCharsets.UTF_8);
        }

        private String names() {
            List<String> names = new ArrayList<>();
            guests.forEach(guest -> names.add(guest.name));
            return String.join(",", names);
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            out.writeUTF(names());
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            guests.clear();
            String names = in.readUTF();
            if (!names.isEmpty()) {
                for (String name : names.split(",", -1)) {
                    guests.add(new Guest(name));
                }
            }
        }
    }

    /** It has no hashCode of its own: in a hash set its place depends on its address. */
    private static final class Guest implements Comparable<Guest> {
        private final String name;

        private Guest(String name) {
            this.name = name;
        }

        @Override
        public int compareTo(Guest that) {
            return name.compareTo(that.name);
        }
    }

    private static Bytes operation(Randomness random) {
        String text = random.chance(0.5) ? "list" : "book " + random.pick(List.of("ann", "bob", "eve"));
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    @SuppressWarnings("ComparableType") // Guests are told apart by identity on purpose.
    @Tag("long")
    void aDeterministicServiceKeepsEveryInvariant() {
        Simulation simulation = Simulation.of(() -> new TicketOffice(TreeSet::new), OwnServiceTest::operation);

        simulation.requireHolds(3);
        assertThat(simulation.remarks()).isEmpty();
    }

    @Test
    @Tag("long")
    void itKeepsThemInFurtherRuns() {
        Simulation simulation = Simulation.of(() -> new TicketOffice(TreeSet::new), OwnServiceTest::operation);

        for (long seed = 3; seed < 10; seed++) {
            simulation.run(seed).requireHolds();
        }
    }

    @Test
    void aServiceThatDependsOnAddressesIsFoundOut() {
        Simulation simulation = Simulation.of(() -> new TicketOffice(HashSet::new), OwnServiceTest::operation)
                .inOneJvm();

        Optional<SimulationResult> caught = firstFailure(simulation);

        assertThat(caught).isPresent();
        // Which invariant breaks first depends on the addresses, too.
        assertThat(caught.get().report(10)).contains("is violated").contains("to repeat it");
    }

    /** A lottery whose results depend on everything that replicas agree on, and on nothing else. */
    private static final class Lottery implements PredictingService {
        private String last = "";

        @Override
        public byte[] execute(Operation operation) {
            if (operation.asString().equals("draw")) {
                last = operation.time().toEpochMilli() + " "
                        + operation.random().nextInt(100) + " " + operation.sequenceNumber() + " "
                        + operation.prediction().length();
            }
            return last.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public ReadResult read(Operation operation) {
            return ReadResult.of(last.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public byte[] predict(List<Operation> operations) {
            return new byte[operations.size()];
        }

        @Override
        public boolean accepts(List<Operation> operations, byte[] prediction) {
            return true;
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            out.writeString(last);
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            last = in.readString();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aServiceMayDependOnWhatIsAgreed(Protocol protocol) {
        Bytes read = Bytes.wrap("read".getBytes(StandardCharsets.UTF_8));
        Bytes draw = Bytes.wrap("draw".getBytes(StandardCharsets.UTF_8));
        Simulation simulation = Simulation.of(Lottery::new, random -> random.chance(0.5) ? read : draw)
                .reads(read::equals)
                .protocol(protocol);
        int fastReads = 0;
        for (long seed = 0; seed < 6; seed++) {
            SimulationResult result = simulation.run(seed).requireHolds();
            fastReads += result.coverage().ofMark(Situation.FAST_READ) > 0 ? 1 : 0;
        }
        assertThat(fastReads).isPositive();
    }

    private static Optional<SimulationResult> firstFailure(Simulation simulation) {
        for (long seed = 0; seed < 20; seed++) {
            SimulationResult result = simulation.run(seed);
            if (!result.holds()) {
                return Optional.of(result);
            }
        }
        return Optional.empty();
    }
}
