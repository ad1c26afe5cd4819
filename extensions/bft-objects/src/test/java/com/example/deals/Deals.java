package com.example.deals;

import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.evolution.SinceVersion;

public interface Deals {
    long book(String party);

    @ReadOnly
    @SinceVersion(1)
    long indexed();
}
