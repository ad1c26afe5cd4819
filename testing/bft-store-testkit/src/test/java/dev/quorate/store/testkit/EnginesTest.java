package dev.quorate.store.testkit;

import dev.quorate.core.storage.Durability;
import dev.quorate.simulator.disk.SimulatedDisk;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;

/** The engines of the core keep their contract. */
class EnginesTest {
    @Nested
    class InMemory extends StateEngineContract {
        @Override
        protected StoreUnderTest place(Path emptyFolder) {
            return new SimulatedPlace(new SimulatedDisk(1), SimulatedPlace.small(Durability.MEMORY), false);
        }
    }

    @Nested
    class JournalInADirectory extends StateEngineContract {
        @Override
        protected StoreUnderTest place(Path emptyFolder) {
            return new DirectoryPlace(emptyFolder, Durability.SYNC);
        }
    }

    @Nested
    class JournalThatLosesPower extends StateEngineContract {
        @Override
        protected StoreUnderTest place(Path emptyFolder) {
            return new SimulatedPlace(new SimulatedDisk(2), SimulatedPlace.small(Durability.SYNC), true);
        }

        @Override
        protected boolean killLosesPower() {
            return true;
        }
    }
}
