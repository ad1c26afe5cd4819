package dev.quorate.objects.hosting;

import dev.quorate.core.KeyRange;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReadResult;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.core.map.ServiceMap;
import dev.quorate.core.map.UncontainedError;
import dev.quorate.objects.Guarded;
import dev.quorate.objects.call.Signature;
import dev.quorate.objects.table.Applicant;
import dev.quorate.objects.table.EntryCounts;
import dev.quorate.objects.table.PageRead;
import dev.quorate.objects.table.Table;
import dev.quorate.objects.table.Tables;
import java.util.Collection;
import java.util.Optional;

/** Decides which client may call a method, and which may read or watch stored entries. */
public final class AccessChecks {
    private final Collection<HostedObject> objects;
    private final CurrentCall current;
    private final Tables tables;

    /** @param objects a live view of the service's objects */
    AccessChecks(Collection<HostedObject> objects, CurrentCall current, Tables tables) {
        this.objects = objects;
        this.current = current;
        this.tables = tables;
    }

    /** Whether the client of an ordered operation may call any method. Each guard has the budget of a call. */
    public boolean admitsAnyCall(Operation operation, ServiceMap map) {
        for (HostedObject object : objects) {
            for (Signature signature : object.signatures()) {
                if (signature.since() <= operation.serviceVersion() && isAdmitted(object, signature, operation, map)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean isAdmitted(HostedObject object, Signature signature, Operation operation, ServiceMap map) {
        try {
            map.read(operation, () -> {
                requireAdmitted(object, signature, operation, map.view(), CallMode.ORDERED_READ);
                return ReadResult.of(new byte[0]);
            });
            return true;
        } catch (Exception e) {
            return false; // A call of this method would end in the same exception.
        }
    }

    void requireAdmitted(HostedObject object, Signature signature, Operation operation, StateMap state, CallMode mode)
            throws OperationRefusedException {
        Optional<Guarded> guard = object.guard();
        if (guard.isPresent()) {
            current.begin(operation, mode.isOrdered());
            tables.begin(state, false);
            try {
                if (!Applicant.of(operation)
                        .passes(client ->
                                guard.get().admits(client, signature.method().getName()))) {
                    throw new OperationRefusedException(operation.client() + " may not call " + signature.name());
                }
            } finally {
                tables.end();
                current.end();
            }
        }
    }

    public boolean mayWatch(Applicant applicant, KeyRange range, StateMap state) throws OperationRefusedException {
        Table<?, ?> table = tables.holding(range.from(), range.to());
        reachedByRule(table).ifPresent(HostedObject::undoStrayChanges);
        objects.forEach(HostedObject::distrust);
        tables.begin(state, false);
        try {
            if (!applicant.passes(
                    client -> table.mayWatch(client, range.from(), range.to().orElseThrow()))) {
                throw new OperationRefusedException(
                        "The WatchRule of " + table + " does not let " + applicant.client() + " watch these keys");
            }
            return true;
        } finally {
            tables.end();
        }
    }

    /** When the plain fields that the rule of a range may read have changed last; empty if it can read none. */
    public Optional<SequenceNumber> fieldsReadBy(KeyRange range) {
        return tables.find(range.from(), range.to())
                .flatMap(this::reachedByRule)
                .map(HostedObject::fieldsChangedAt);
    }

    /** The object of a collection, unless its rule cannot reach it. */
    private Optional<HostedObject> reachedByRule(Table<?, ?> table) {
        return table.hasConstantRule()
                ? Optional.empty()
                : objects.stream()
                        .filter(object -> table.toString().startsWith(object.name() + "."))
                        .findFirst();
    }

    byte[] answer(PageRead read, Operation operation, StateMap state) throws OperationRefusedException {
        boolean isShown = showsEntries(Applicant.of(operation), read.range(), state);
        if (!isShown && operation.needsReceipt()) {
            // A signed empty page would pass for the absence of the entries.
            throw new OperationRefusedException(PageRead.NOT_CERTIFIED);
        }
        return (isShown ? read.answer(state, operation.rules().limits()) : PageRead.Reply.EMPTY).encode();
    }

    /** The rule of an empty collection is not asked, because another replica's code may lack that collection. */
    private boolean showsEntries(Applicant applicant, KeyRange range, StateMap state) {
        if (tables.find(range.from(), range.to())
                .filter(table -> new EntryCounts(state.get(table.layout().countsKey())).size() > 0)
                .isEmpty()) {
            return false;
        }
        objects.forEach(HostedObject::undoStrayChanges); // All replicas must decide from the same state.
        try {
            return mayWatch(applicant, range, state);
        } catch (UncontainedError e) {
            throw e;
        } catch (OperationRefusedException | RuntimeException | AssertionError e) {
            return false;
        }
    }
}
