/**
 * Plain Java objects as replicated services.
 *
 * <dl>
 *   <dt>Write a service
 *   <dd>{@link ObjectService} hosts your objects. {@link ReadOnly} marks queries, and {@link Agreed} supplies the time, random numbers
 *       and the caller. {@link UnfitException} explains why a class cannot be replicated.
 *   <dt>Store state that grows
 *   <dd>Use {@link StoredMap}, {@link StoredSet}, {@link StoredQueue} and {@link StoredValue}, and schedule work with
 *       {@link StoredTimers}. A {@link StoredIndex} finds rows by their values. Maps and indexes are {@link Selectable}: a
 *       {@link Prefix} or a {@link Span} gives a {@link Selection}.
 *   <dt>Control access
 *   <dd>{@link Guarded} decides who may call a method, and {@link WatchRule} who may see entries. Both may use {@link ClientNames}.
 *   <dt>Call a service
 *   <dd>{@link ObjectClient} creates proxies, and a {@link Loader} sends many rows.
 *   <dt>Read, watch and prove entries
 *   <dd>{@link Entries} names a collection, with a {@link ValueType} for generic values. It returns a {@link Watch} or an
 *       {@link EntryProof}, which it checks to give {@link ProvenValues}.
 *   <dt>Audit calls
 *   <dd>{@link DecodedCall} shows the call in a receipt, a journal entry or a stored outcome.
 *   <dt>Test
 *   <dd>{@link LocalClient} runs a service in a unit test. {@link ObjectSimulation} runs it under faults, optionally with a
 *       {@link Workload}.
 * </dl>
 */
@NullMarked
package dev.quorate.objects;

import org.jspecify.annotations.NullMarked;
