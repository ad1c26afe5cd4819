/**
 * MinBFT: Veronese et al., "Efficient Byzantine Fault-Tolerance", IEEE Transactions on Computers 2013.
 * {@link dev.quorate.core.minbft.MinBftReplica} dispatches events. Read {@code NormalCase} beside section 4.2,
 * {@code ViewChangeHandler} and {@code NewViewOutcome} beside 4.3, and {@code OrderedStarts} beside 4.4.
 *
 * <p>{@code Streams} manages the life cycle of a message with a UI. It is <i>waiting</i> until it is <i>handled</i> in
 * its turn. Then it is <i>remembered</i> until its stream's start passes it. It is <i>durable</i> while a restart would
 * find it. {@code Sender} decides whether it counts.
 */
package dev.quorate.core.minbft;
