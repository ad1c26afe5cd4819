/**
 * Storage for a replica's log and snapshots: the {@link dev.quorate.core.storage.ReplicaStore} interface, a file-based
 * implementation, and one that persists nothing. The rest of this page describes the files of
 * {@link dev.quorate.core.storage.FileStore}. {@code docs/internals/storage-format.md} lists the versions of their format.
 *
 * <p>The store has a <em>log</em> of records, named <em>cells</em> that each hold their latest value, and <em>snapshots</em>.
 * Numbers are big-endian. A <em>block</em> has 4096 bytes; its last 4 are the CRC32C of the others.
 *
 * <h2>Files</h2>
 *
 * <ul>
 *   <li>{@code identity} identifies the store's owner
 *   <li>{@code mark} says how far the log was reported durable
 *   <li>{@code log-<19 digits>} is a segment of the log, numbered from 1
 *   <li>{@code snapshot-<19 digits>} is a snapshot, by its sequence number
 *   <li>{@code chunk-<64 hex digits>} is a chunk of snapshots, by its SHA-256
 *   <li>{@code lost-log} is a segment with the records from before the replica started over. Only {@link
 *       dev.quorate.core.storage.StoppedStore} reads it. The first checkpoint after the rejoin deletes it
 *   <li>{@code spare} becomes the next segment; its content is irrelevant
 *   <li>{@code lock} is locked by the process that uses the store
 *   <li>{@code map-*} hold the map of a service; {@code ChangeLog} and {@code RocksEngine} describe them
 *   <li>{@code *.new} is unfinished, and deleted at the next start
 * </ul>
 *
 * <p><strong>{@code identity}</strong> has two equal blocks. The salt is random, and new whenever the replica starts over.
 *
 * <pre>
 * "quorateI" (8) | version 1 (4) | replica (4) | cluster id (16) | salt (16) | zeros | checksum (4)
 * </pre>
 *
 * <p><strong>{@code mark}</strong> has two blocks, of which the valid one with the higher generation counts. The status is 1
 * new, 2 sound, 3 rejoining, 4 starting over, or 5 volatile; the mode is 1 memory, 2 async, or 3 sync. The newest snapshot
 * is -1 if there is none.
 *
 * <pre>
 * "quorateM" (8) | version (4) | status (1) | mode (1) | closed (1) | 0 (1) | generation (8) | segment (8) | end (4)
 *     | newest snapshot (8) | salt (16) | SHA-256 of the boot id and the mount (32) | zeros | checksum (4)
 * </pre>
 *
 * <p><strong>A segment</strong> begins with a block. Groups of entries follow, each at the beginning of a block, and 32 zero
 * bytes. The entries up to <em>start</em> repeat the cells and the <em>floor</em>, below which records are discarded.
 * Entries from <em>start</em> to <em>filled</em> repeat the end of the previous segment.
 *
 * <pre>
 * "quorateL" (8) | version (4) | salt (16) | number (8) | end of the previous segment (4) | start (4) | filled (4)
 *     | zeros | checksum (4)
 * </pre>
 *
 * <p><strong>An entry</strong> has a header of 32 bytes, and a payload that is padded with zeros to a multiple of 8:
 *
 * <pre>
 * offset  bytes
 *      0      4  "QREC"
 *      4      4  length of the payload, at most 144 MiB
 *      8      8  sequence number, or the floor; 0 for a cell
 *     16      4  1 record, 2 cell, 3 floor; plus 256 for the last one of a group
 *     20      4  how far this segment was reported durable when this was written
 *     24      4  CRC32C of the payload
 *     28      4  CRC32C of the salt, the segment's number (8), the entry's offset (4) and the 28 bytes before
 * </pre>
 *
 * <p>A cell's payload is the length of its name (1), the name and the value. A floor's payload is the number of the first
 * segment that is still needed (8).
 *
 * <p><strong>A snapshot</strong> names its chunks:
 *
 * <pre>
 * "quorateS" (8) | version (4) | sequence number (8) | length of the certificate (4) | length of the manifest (4)
 *     | number of chunks (4) | certificate | manifest | digest (32) and length (4) of each chunk | CRC32C of all that (4)
 * </pre>
 *
 * <h2>How files are written</h2>
 *
 * <ul>
 *   <li><em>Append</em>: write the group and the zeros, sync, write the mark. A {@link dev.quorate.core.storage.DeferredLog}
 *       writes several groups before one sync; until then, no entry and no mark reports them durable. The mark is synced after 64
 *       syncs, and with every snapshot, deletion, new segment and graceful shutdown.
 *   <li><em>New segment</em>, also at every start: fill {@code spare} to its full length, sync, rename, sync the directory.
 *   <li><em>Discard</em>: append and sync a floor, then delete or reuse the segments below it.
 *   <li><em>Snapshot</em>: write, sync and rename each new chunk; sync the directory; then the same for the snapshot's file.
 * </ul>
 *
 * <h2>Why data reported durable is never lost</h2>
 *
 * <p>This assumes that syncs reach the disk, that a write changes only its blocks, and that a rename is atomic.
 *
 * <ol>
 *   <li>Groups share no block, so a torn write cannot damage earlier groups.
 *   <li>Recovered entries that were not reported are copied to the new segment and synced before use.
 *   <li>What was cut off stays cut off: each segment says where the previous one ends, and in a reused file old entries
 *       fail their checksums.
 *   <li>Discarded records do not return: the floor is synced first, and every segment repeats it.
 *   <li>Only an unreported tail is cut: the mark and every later entry say what was reported.
 *   <li>The mark survives: only one of its blocks is written between two syncs, and a status counts once both have it.
 * </ol>
 */
@NullMarked
package dev.quorate.core.storage;

import org.jspecify.annotations.NullMarked;
