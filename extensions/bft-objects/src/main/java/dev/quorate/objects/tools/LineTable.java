package dev.quorate.objects.tools;

import static dev.quorate.objects.tools.ToolboxState.each;

import dev.quorate.core.ClientId;
import dev.quorate.objects.Span;
import dev.quorate.objects.tools.ObjectId.Kind;
import dev.quorate.objects.tools.ToolboxCalls.Fate;
import dev.quorate.objects.tools.ToolboxCalls.Holders;
import dev.quorate.objects.tools.ToolboxCalls.Turn;
import dev.quorate.objects.tools.ToolboxCalls.Wish;
import dev.quorate.objects.tools.ToolboxState.Account;
import dev.quorate.objects.tools.ToolboxState.Charge;
import dev.quorate.objects.tools.ToolboxState.Due;
import dev.quorate.objects.tools.ToolboxState.Expiry;
import dev.quorate.objects.tools.ToolboxState.Header;
import dev.quorate.objects.tools.ToolboxState.Slot;
import dev.quorate.objects.tools.ToolboxState.Ticket;
import dev.quorate.objects.tools.ToolboxState.TicketKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The leases, the wait queue and the items of one object, at a replica and during one call. The caller has checked arguments and
 * permissions, and ends with {@link #save}. No method reads the whole queue. Work that is left over makes the object due at once.
 */
final class LineTable {
    /** How long a client has to take a lease when its turn has come. After that, it counts as gone. */
    static final Duration OFFER = Duration.ofSeconds(5);

    /** How long a party has to learn that its barrier has opened. Nobody waits for it, so it may outlast an outage. */
    static final Duration PASSAGE = Duration.ofMinutes(10);

    /** How many tickets one call ends or serves in each of its loops. */
    private static final int STEP = 32;

    private final ToolboxState state;
    private final ItemTable items;
    private final ObjectId id;
    private final Instant now;
    private final LineState before;
    private long held;
    private long waiting;
    private long lastPlace;

    LineTable(ToolboxState state, ObjectId id, Instant now) {
        this.state = state;
        this.id = id;
        this.now = now;
        this.before = state.lines.get(id).orElse(LineState.EMPTY);
        this.held = before.held();
        this.waiting = before.waiting();
        this.items = new ItemTable(state, id, before);
        this.lastPlace = before.lastPlace();
    }

    ItemTable items() {
        return items;
    }

    // --- calls

    Turn ask(TicketKey key, Wish wish, Header header) {
        Instant placeEnd = now.plus(wish.place()).plus(wish.margin()).plus(OFFER);
        Ticket asked = live(key).orElseGet(() -> join(key, wish.holder(), header, placeEnd));
        serve(header);
        if (id.kind() == Kind.BARRIER && canServe(header) && firstExpired().isEmpty()) {
            openBarrier(header);
        }
        Ticket ticket = state.tickets.get(key).orElseThrow();
        if (ticket.isHeld()) {
            extend(key, ticket, now.plus(wish.lease()).plus(wish.margin()));
        } else if (wish.place().isZero()) {
            end(key, ticket, Fate.RETURNED);
        } else {
            extend(key, ticket, placeEnd);
        }
        return new Turn(
                ticket.fencing(),
                ticket.item() == 0 ? Optional.empty() : Optional.of(items.read(ticket.item())),
                key.client(),
                asked.place(),
                save(),
                now);
    }

    boolean renew(TicketKey key, long fencing, Duration duration) {
        Optional<Ticket> lease = live(key).filter(ticket -> ticket.isHeld() && ticket.has(fencing));
        lease.ifPresent(ticket -> extend(key, ticket, now.plus(duration)));
        return lease.isPresent();
    }

    boolean release(TicketKey key, long fencing, Fate fate) {
        Optional<Ticket> found = live(key).filter(ticket -> ticket.has(fencing));
        found.ifPresent(ticket -> end(key, ticket, fate));
        return found.isPresent();
    }

    /** Deletes some items that nobody holds. Returns whether all of them are gone, and all tickets that have expired. */
    boolean clear() {
        return items.clear() && firstExpired().isEmpty();
    }

    Holders holders(long after) {
        LineState totals = settle();
        List<Permits.Holder> page = new ArrayList<>();
        int seen = 0;
        for (Map.Entry<Slot, TicketKey> holder : each(state.holders.entries(Slot.after(id, after)))) {
            Ticket ticket = state.tickets.get(holder.getValue()).orElseThrow();
            if (ticket.until().isAfter(now)) {
                page.add(new Permits.Holder(
                        new ClientId(holder.getValue().client()), ticket.holder(), ticket.fencing()));
            }
            if (++seen == Arguments.MAX_PAGE) {
                return new Holders(page, ticket.fencing(), totals, now);
            }
        }
        return new Holders(page, 0, totals, now);
    }

    /** Adds a lease of the earlier release. */
    void adopt(TicketKey key, String holder, long fencing, long item, Instant until) {
        lastPlace++;
        store(key, new Ticket(holder, lastPlace, fencing, item, until, Charge.NONE));
        state.holders.put(new Slot(id, fencing), key);
        held++;
    }

    // --- the end of a call

    /** Ends some tickets that have expired. */
    LineTable expire() {
        Optional<TicketKey> first = firstExpired();
        for (int step = 0; step < STEP && first.isPresent(); step++) {
            end(first.get(), state.tickets.get(first.get()).orElseThrow(), Fate.RETURNED);
            first = firstExpired();
        }
        return this;
    }

    /** Serves those whose turn it is, and saves. */
    LineState settle() {
        state.headers.get(id).ifPresent(this::serve);
        return save();
    }

    LineState save() {
        boolean isBehind = state.headers.get(id).filter(this::canServe).isPresent();
        Optional<Instant> due = isBehind
                ? Optional.of(now)
                : firstExpiry().map(first -> first.getKey().until());
        long firstPlace = firstWaiter().map(first -> first.getKey().number()).orElse(0L);
        LineState totals = new LineState(held, waiting, items.free(), items.rejected(), firstPlace, lastPlace, due);
        if (!due.equals(before.due())) {
            before.due().ifPresent(at -> state.dues.remove(new Due(at, id)));
            due.ifPresent(at -> state.dues.add(new Due(at, id)));
        }
        if (held + waiting + items.free() + items.rejected() == 0) {
            state.lines.remove(id);
            state.catalog().removeIfUnused(id);
        } else if (!totals.equals(before)) {
            state.lines.put(id, totals);
        }
        return totals;
    }

    // --- tickets

    /** The ticket, unless it has expired: then this ends it. */
    private Optional<Ticket> live(TicketKey key) {
        Optional<Ticket> found = state.tickets.get(key);
        if (found.isPresent() && !found.get().until().isAfter(now)) {
            end(key, found.get(), Fate.RETURNED);
            return Optional.empty();
        }
        return found;
    }

    private Ticket join(TicketKey key, String holder, Header header, Instant until) {
        long bytes = (long) Arguments.bytes(holder) + Arguments.bytes(header.type());
        Charge charge = state.catalog().charge(new Account(key.client(), true), id, bytes, Optional.empty());
        lastPlace++;
        Ticket ticket = new Ticket(holder, lastPlace, 0, 0, until, charge);
        store(key, ticket);
        state.waiters.put(new Slot(id, lastPlace), key);
        waiting++;
        return ticket;
    }

    private boolean canServe(Header header) {
        return switch (id.kind()) {
            case SEMAPHORE -> waiting > 0 && held < header.count();
            case GROUP -> waiting > 0;
            case QUEUE -> waiting > 0 && items.free() > 0;
            case BARRIER -> waiting >= header.count();
            case MAP, COUNTER -> false;
        };
    }

    /** Offers leases to the first ones in the wait queue. A barrier opens only when a party asks, because that takes longer. */
    private void serve(Header header) {
        for (int step = 0; step < STEP && id.kind() != Kind.BARRIER && canServe(header); step++) {
            TicketKey key = firstWaiter().orElseThrow().getValue();
            Ticket ticket = state.tickets.get(key).orElseThrow();
            if (ticket.until().isAfter(now) && mayAcquire(key, header)) {
                grant(key, ticket, now.plus(OFFER));
            } else {
                end(key, ticket, Fate.RETURNED);
            }
        }
    }

    /** Lets the first ones in the wait queue pass. If some of them have lost their permission, it ends their places instead. */
    private void openBarrier(Header header) {
        List<TicketKey> parties =
                state.waiters.values(Slot.after(id, 0)).limit(header.count()).toList();
        List<TicketKey> barred =
                parties.stream().filter(key -> !mayAcquire(key, header)).toList();
        barred.forEach(key -> end(key, state.tickets.get(key).orElseThrow(), Fate.RETURNED));
        if (barred.isEmpty()) {
            parties.forEach(key -> grant(key, state.tickets.get(key).orElseThrow(), now.plus(PASSAGE)));
        }
    }

    private boolean mayAcquire(TicketKey key, Header header) {
        return state.catalog().permits(key.client(), id, Optional.of(header), Permission.ACQUIRE);
    }

    private void grant(TicketKey key, Ticket ticket, Instant until) {
        long item = id.kind() == Kind.QUEUE ? items.holdFirst() : 0;
        long fencing = state.nextNumber();
        state.waiters.remove(new Slot(id, ticket.place()));
        waiting--;
        state.holders.put(new Slot(id, fencing), key);
        held++;
        replace(key, ticket, new Ticket(ticket.holder(), ticket.place(), fencing, item, until, ticket.charge()));
    }

    private void extend(TicketKey key, Ticket ticket, Instant until) {
        replace(
                key,
                ticket,
                new Ticket(ticket.holder(), ticket.place(), ticket.fencing(), ticket.item(), until, ticket.charge()));
    }

    private void replace(TicketKey key, Ticket old, Ticket ticket) {
        if (old.until().equals(ticket.until())) {
            state.tickets.put(key, ticket);
        } else {
            state.expiries.remove(new Expiry(id, old.until(), old.place()));
            store(key, ticket);
        }
    }

    private void store(TicketKey key, Ticket ticket) {
        state.tickets.put(key, ticket);
        state.expiries.put(new Expiry(id, ticket.until(), ticket.place()), key);
    }

    private void end(TicketKey key, Ticket ticket, Fate fate) {
        state.tickets.remove(key);
        state.expiries.remove(new Expiry(id, ticket.until(), ticket.place()));
        state.catalog().refund(ticket.charge());
        if (!ticket.isHeld()) {
            state.waiters.remove(new Slot(id, ticket.place()));
            waiting--;
            return;
        }
        state.holders.remove(new Slot(id, ticket.fencing()));
        held--;
        if (ticket.item() > 0) {
            items.dispose(ticket.item(), fate);
        }
    }

    private Optional<Map.Entry<Slot, TicketKey>> firstWaiter() {
        return waiting == 0
                ? Optional.empty()
                : state.waiters.entries(Slot.after(id, 0)).findFirst();
    }

    private Optional<Map.Entry<Expiry, TicketKey>> firstExpiry() {
        return state.expiries
                .entries(Span.between(new Expiry(id, Instant.MIN, 0), new Expiry(id, Instant.MAX, 0)))
                .findFirst();
    }

    private Optional<TicketKey> firstExpired() {
        return firstExpiry()
                .filter(first -> !first.getKey().until().isAfter(now))
                .map(Map.Entry::getValue);
    }
}
