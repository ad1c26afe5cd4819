/**
 * Spreads large proposals over the uplinks of all replicas (docs/internals/stripes.md). The primary's {@code Striper} codes a proposal, each
 * backup's {@code Relay} passes one stripe on, and {@code ProposalAssembler} restores the proposal before the protocol sees it.
 */
package dev.quorate.core.smr.policy.stripe;
