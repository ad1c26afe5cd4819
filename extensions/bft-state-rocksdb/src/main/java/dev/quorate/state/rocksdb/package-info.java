/**
 * Keeps the map of a {@link dev.quorate.core.MapService} in RocksDB. Put this module on the class path, and
 * {@link dev.quorate.core.storage.FileStore} finds it. {@code docs/operate/engines.md} describes its needs.
 */
package dev.quorate.state.rocksdb;
