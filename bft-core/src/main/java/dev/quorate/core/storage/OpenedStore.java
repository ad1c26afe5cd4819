package dev.quorate.core.storage;

/**
 * An open store and its recovered contents.
 *
 * @param store the store, which the caller must close
 * @param recovered the contents found on opening; the store keeps no reference to them
 */
public record OpenedStore(ReplicaStore store, Recovered recovered) {}
