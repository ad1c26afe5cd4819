package visits;

import dev.quorate.objects.ObjectService;
import dev.quorate.objects.StoredMap;

public final class VisitCounter implements Visits {
    private final StoredMap<String, Integer> counts = new StoredMap<>();

    static ObjectService service() {
        return ObjectService.of(Visits.class, VisitCounter::new);
    }

    @Override
    public int visit(String page) {
        return counts.merge(page, 1, Math::addExact);
    }
}
