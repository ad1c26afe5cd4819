/**
 * A liar without a strategy. It assembles messages of every type from its own key, from what others have signed, and from
 * forged parts, and leaves it to the receivers to refuse them. So a missing check opens a path by itself.
 *
 * <p>A <em>plain</em> message is well-formed, and is about the view and the positions at hand. It may still be false. An
 * <em>odd</em> message departs from a plain one in a named way. The search offers all of them, and the simulator draws some.
 */
package dev.quorate.simulator.byzantine.grammar;
