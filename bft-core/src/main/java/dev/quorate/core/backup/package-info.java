/**
 * Backups. A file is written and read in one pass, and each part is verified by the parts before it. Numbers are big-endian, and
 * their sizes in bytes are in parentheses.
 *
 * <pre>
 * header      "quorate-backup" and a zero byte, version (2)
 * records     each: kind (1), length (4), CRC32C of these two (4), content, CRC32C of the content (4)
 * </pre>
 *
 * The records come in this order:
 *
 * <pre>
 * 1 configuration   cluster.yaml of the checkpoint's epoch, in UTF-8
 * 2 handover        up to 64: frames of the HANDOVERs that lead to that epoch, the oldest first. Several replicas'
 *                   lists may follow each other, so a reader skips each frame that does not lead there
 * 3 certificate     the frame of a STABLE. If it is empty, no state follows: the position is 0, or a store
 *                   had no certified state
 * 4 service file    up to 16, in the order of their names: the length of the name (1), the name, the content
 * 5 state           the parts of the image, numbered as in FETCH-STATE: the manifest's top, its pages, the chunks.
 *                   Then the map's nodes, depth first: each node before its children, and these from left to right
 * 6 tail            any number: frames that prove later batches and checkpoints, in any order
 * 7 end             the last position that the file covers (8), and the SHA-256 of all bytes before this record (32)
 * </pre>
 *
 * Checksums find accidents. Against forgery, the checker's configuration vouches for the certificate, and the certificate's root
 * for the state. A forger can still drop the end of the tail, or replace the service files: only the digest of the whole file, kept
 * elsewhere, shows that.
 */
package dev.quorate.core.backup;
