package example.readme;

import dev.quorate.objects.Span;
import dev.quorate.objects.StoredIndex;
import dev.quorate.objects.StoredMap;
import java.util.List;
import java.util.Map;

/** The class that the README shows. */
public final class SimpleCounter implements Counter {
    private final StoredMap<String, Long> values = new StoredMap<>();
    private final StoredIndex<Long, String, Long> byValue = values.indexBy(value -> value);

    @Override
    public long add(String name, long addend) {
        return values.merge(name, addend, Math::addExact);
    }

    @Override
    public List<String> top() {
        return byValue.select(Span.all())
                .descending()
                .entries()
                .limit(3)
                .map(Map.Entry::getKey)
                .toList();
    }
}
