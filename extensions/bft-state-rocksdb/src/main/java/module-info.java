/** Keeps the map of a service in RocksDB, so that it may be larger than the heap. */
open module dev.quorate.state.rocksdb {
    requires dev.quorate.core;
    requires jdk.management;
    requires org.slf4j;
    requires rocksdbjni;

    provides dev.quorate.core.storage.StateEngineProvider with
            dev.quorate.state.rocksdb.RocksProvider;
}
