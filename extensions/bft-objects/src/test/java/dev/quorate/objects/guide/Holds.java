package dev.quorate.objects.guide;

import dev.quorate.objects.ReadOnly;
import java.util.List;

public interface Holds {
    /** Returns false if somebody holds the seat. */
    boolean hold(String seat);

    void buy(String seat);

    @ReadOnly
    List<String> seatsOf(int client);
}
