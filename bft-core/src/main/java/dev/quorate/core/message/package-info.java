/**
 * The messages of the protocols, as immutable records named as in the papers. To add one:
 *
 * <ol>
 *   <li>Write its record here, and add it to {@link dev.quorate.core.message.MessageType} (with the next code)
 *       and the sealed interface. The compiler then lists what is missing.
 *   <li>Add its payload to {@code quorate.proto}, and its shape to {@code Shapes}. Read numbers with {@code number(…)}, which
 *       keeps them small enough to compute with.
 *   <li>Limit its size in {@code MessageValidator} if it holds more than a few numbers and a digest.
 *   <li>Add it to {@code WireFixture.messages()}, {@code WireGenerators} and {@code golden-frames.properties}, which all tests
 *       of messages use.
 * </ol>
 */
package dev.quorate.core.message;
