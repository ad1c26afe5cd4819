package com.example.seats;

import dev.quorate.objects.Span;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.WatchRule;
import java.util.SortedMap;
import java.util.TreeMap;

/** What each replica keeps. Its results may depend on its fields and the arguments only. */
public final class SeatPlan implements Seats {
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
    public SortedMap<String, String> booked() {
        SortedMap<String, String> all = new TreeMap<>(booked);
        names.entries(Span.all()).forEach(entry -> all.put(entry.getKey(), entry.getValue()));
        return all;
    }
}
