package dev.quorate.state.rocksdb;

import dev.quorate.store.testkit.StateEngineContract;
import dev.quorate.store.testkit.StoreUnderTest;
import java.nio.file.Path;

class RocksEngineTest extends StateEngineContract {
    @Override
    protected StoreUnderTest place(Path emptyFolder) {
        return new Place(emptyFolder);
    }
}
