/**
 * The map of a {@link dev.quorate.core.MapService}: a copy-on-write B+ tree whose nodes name their children by digest.
 *
 * <p>One structure gives four things. A transaction or a checkpoint is an old root that is kept. The root's digest covers every
 * entry. A replica that is behind fetches the nodes that it lacks. The nodes that a lookup visits prove its result.
 *
 * <p>{@link dev.quorate.core.map.Tree} and {@link dev.quorate.core.map.Node} define the digests, which all replicas must agree on.
 * The other classes keep nodes in a {@link dev.quorate.core.storage.StateEngine}, which is each replica's own affair.
 */
package dev.quorate.core.map;
