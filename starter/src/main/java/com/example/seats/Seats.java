package com.example.seats;

import dev.quorate.objects.Entries;
import dev.quorate.objects.ReadOnly;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.NullMarked;

/** What clients can ask the cluster for. */
@NullMarked
public interface Seats {
    /** Lets clients watch and prove who has which seat. */
    Entries<String, String> NAMES = Entries.ofMap(Seats.class, "names", String.class, String.class);

    /** Books a seat; false if somebody has it already. */
    boolean book(String seat, String name);

    /** One page of bookings: those after a seat, or else the first ones. An empty page marks the end. */
    @ReadOnly
    SortedMap<String, String> page(Optional<String> after);

    /** All bookings at once. This fails once they exceed maxResultBytes, so model your own queries on {@link #page}. */
    @ReadOnly
    SortedMap<String, String> booked();
}
