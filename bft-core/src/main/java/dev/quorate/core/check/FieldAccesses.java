package dev.quorate.core.check;

import dev.quorate.core.check.Routine.Site;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Connects the reads and writes of fields. The object is empty for a static field. */
final class FieldAccesses {
    private final Search search;
    /** What the code stores in a field, of whichever object. */
    private final Map<Field, Flow> stored = new HashMap<>();

    FieldAccesses(Search search) {
        this.search = search;
    }

    void read(Site site, Class<?> owner, String name, Optional<Flow> object, Flow value) {
        object.ifPresent(from -> value.whenItMatters(from::markAsMattering));
        if (Trust.isOfJdk(owner) && object.isEmpty() && !SafeMembers.hasField(owner, name)) {
            String member = owner.getName() + "." + name;
            search.reportUse(site, Hazard.ofMember(member), member, value);
        }
        find(site, owner, name).ifPresent(field -> {
            value.readFrom(field);
            storedIn(field).referents.observe(value.referents::add);
            forEachSlot(field, object, slot -> search.heap.read(slot, site, value));
        });
    }

    void write(Site site, Class<?> owner, String name, Optional<Flow> object, Flow value) {
        Optional<Field> found = find(site, owner, name);
        if (found.isEmpty()) {
            value.markAsMattering();
            return;
        }
        Field field = found.get();
        if (object.isEmpty() && !value.updates(field)) {
            search.report(site, Hazard.STATIC_WRITE, Finding.nameOf(field));
        }
        value.storeIn(field);
        value.referents.observe(storedIn(field).referents::add);
        forEachSlot(field, object, slot -> slot.write(site));
    }

    private Optional<Field> find(Site site, Class<?> owner, String name) {
        Optional<Field> found =
                search.classes.field(owner, name).filter(field -> !search.classes.isTrusted(field.getDeclaringClass()));
        found.ifPresent(site.routine().usedFields::add);
        return found;
    }

    private Flow storedIn(Field field) {
        return stored.computeIfAbsent(field, _ -> search.newFlow());
    }

    private void forEachSlot(Field field, Optional<Flow> object, Consumer<Heap.Slot> action) {
        if (object.isEmpty()) {
            search.heap.staticSlot(field).ifPresent(action);
        } else {
            search.calls.forEachHeld(
                    object.get(),
                    field.getDeclaringClass(),
                    held -> search.heap.slot(held, field).ifPresent(action));
        }
    }
}
