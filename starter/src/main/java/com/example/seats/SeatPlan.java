package com.example.seats;

import dev.quorate.objects.Span;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.WatchRule;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** What each replica keeps. Its results may depend on its fields and the arguments only. */
public final class SeatPlan implements Seats {
    private static final int PAGE = 100;

    /** The name for each seat. It is on disk, so it may be larger than the heap. */
    private final StoredMap<String, String> names = new StoredMap<>(WatchRule.anyone());

    /** What an earlier version of this class has booked. Delete this field unless you have a cluster of that version. */
    private final SortedMap<String, String> booked = new TreeMap<>();

    @Override
    public boolean book(String seat, String name) {
        // A client may send null. A StoredMap then refuses the call, whereas a TreeMap would throw.
        boolean wasBooked = seat != null && booked.containsKey(seat);
        return !wasBooked && names.putIfAbsent(seat, name);
    }

    @Override
    public SortedMap<String, String> page(Optional<String> after) {
        String last = after == null ? null : after.orElse(null);
        TreeMap<String, String> page = new TreeMap<>();
        names.entries(last == null ? Span.all() : Span.after(last))
                .limit(PAGE)
                .forEach(entry -> page.put(entry.getKey(), entry.getValue()));
        addEarlierBookings(page, last);
        return page;
    }

    /** Delete this method together with the field {@code booked}. */
    private void addEarlierBookings(TreeMap<String, String> page, String last) {
        booked.keySet().stream()
                .filter(seat -> last == null || seat.compareTo(last) > 0)
                .limit(PAGE)
                .forEach(seat -> page.put(seat, booked.get(seat)));
        while (page.size() > PAGE) {
            page.pollLastEntry();
        }
    }

    @Override
    public SortedMap<String, String> booked() {
        SortedMap<String, String> all = new TreeMap<>(booked);
        names.entries(Span.all()).forEach(entry -> all.put(entry.getKey(), entry.getValue()));
        return all;
    }
}
