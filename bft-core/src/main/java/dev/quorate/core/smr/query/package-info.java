/**
 * Answers what clients ask without having it ordered. {@link dev.quorate.core.smr.query.Queries} is the entry point.
 */
package dev.quorate.core.smr.query;
