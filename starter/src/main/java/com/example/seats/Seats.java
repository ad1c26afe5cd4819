package com.example.seats;

import dev.quorate.objects.Entries;
import dev.quorate.objects.ReadOnly;
import java.util.SortedMap;

/** What clients can ask the cluster for. */
public interface Seats {
    /** Lets clients watch and prove who has which seat. */
    Entries<String, String> NAMES = Entries.ofMap(Seats.class, "names", String.class, String.class);

    /** Books a seat; false if somebody has it already. */
    boolean book(String seat, String name);

    /** Who has which seat. A result has to fit into maxResultBytes, so a large plan needs a method that returns pages. */
    @ReadOnly
    SortedMap<String, String> booked();
}
