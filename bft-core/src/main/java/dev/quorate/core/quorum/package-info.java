/**
 * How many replicas it takes: quorum sizes, and the counting of votes.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.quorum;
