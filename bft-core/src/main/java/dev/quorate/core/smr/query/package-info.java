/**
 * Answers what clients ask without having it ordered. {@link dev.quorate.core.smr.query.Queries} is the entry point.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.smr.query;
