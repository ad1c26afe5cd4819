package dev.quorate.objects.readme;

import dev.quorate.objects.StoredMap;

/** The class that the README shows. */
public final class SimpleCounter implements Counter {
    private final StoredMap<String, Long> values = new StoredMap<>();

    @Override
    public long add(String name, long addend) {
        return values.merge(name, addend, Math::addExact);
    }
}
