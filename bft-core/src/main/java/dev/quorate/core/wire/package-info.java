/**
 * Between bytes and messages: bounded decoding, the bytes that get signed, and validation. {@code quorate.proto} describes the
 * bytes, and what a signature covers. Whatever comes from outside is checked in this order:
 *
 * <ol>
 *   <li>The channel: the peer has the key of a member (TLS 1.3).
 *   <li>Framing: lengths are within the limits, before memory is allocated.
 *   <li>{@code WireShape}: the bytes are the one valid encoding of their content.
 *   <li>{@link dev.quorate.core.wire.MessageValidator}: cluster, epoch and sender are right, the sender may send this, and all
 *       signatures and certificates are valid.
 *   <li>The protocol: the message fits the replica's state and its sender's quota.
 * </ol>
 *
 * <p>The protocols accept only a {@link dev.quorate.core.wire.Verified}. The validator makes it from received bytes. Otherwise
 * it is made from a message that is the replica's own, or verified already.
 */
package dev.quorate.core.wire;
