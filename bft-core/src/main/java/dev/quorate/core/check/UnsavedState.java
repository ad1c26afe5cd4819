package dev.quorate.core.check;

import dev.quorate.core.ReplicatedService;
import dev.quorate.core.check.Heap.Read;
import dev.quorate.core.check.Heap.Slot;
import dev.quorate.core.check.Routine.Site;
import java.lang.constant.ConstantDescs;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The rule for state: <b>whatever a call reads is either saved or never changes.</b> It holds for static fields, transient fields and
 * the fields of a byte-level service, and for all that these refer to. A counter passes because no call reads it, and a table in a
 * modifiable map because nothing changes it.
 */
final class UnsavedState {
    private final Classes classes;
    private final Heap heap;
    private final Set<Field> usedBySnapshots;

    UnsavedState(Classes classes, Heap heap, Set<Field> usedBySnapshots) {
        this.classes = classes;
        this.heap = heap;
        this.usedBySnapshots = usedBySnapshots;
    }

    /** @param roots the services and replicated objects */
    List<Finding> findings(List<Held> roots) {
        save(roots);
        List<Read> reads = heap.complete();
        searchOtherWriters(reads);
        Map<Field, Finding> findings = new LinkedHashMap<>();
        for (Read read : reads) {
            judge(read).ifPresent(finding -> findings.putIfAbsent(read.slot().field, finding));
        }
        return List.copyOf(findings.values());
    }

    private void save(List<Held> roots) {
        Queue<Held> open = new ArrayDeque<>(roots);
        while (!open.isEmpty()) {
            Held held = open.remove();
            if (!held.isSaved && !(held.value instanceof Enum)) {
                held.isSaved = true;
                open.addAll(heap.contents(held));
                held.slots.values().stream()
                        .filter(this::isSaved)
                        .forEach(slot -> slot.held().ifPresent(open::add));
            }
        }
    }

    /** A byte-level service saves the fields that its snapshots use. Any other saved object saves those that are not transient. */
    private boolean isSaved(Slot slot) {
        return slot.owner
                .filter(owner -> owner.isSaved)
                .filter(owner -> usedBySnapshots.contains(slot.field)
                        || !(owner.value instanceof ReplicatedService
                                || Modifier.isTransient(slot.field.getModifiers())))
                .isPresent();
    }

    /** Code that no call reaches, such as a setter or {@code predict}, may change a field too. This looks in the field's own nest. */
    private void searchOtherWriters(List<Read> reads) {
        Set<Slot> slots = reads.stream()
                .filter(read -> read.value().matters() && !isSaved(read.slot()) && canChange(read.slot()))
                .map(Read::slot)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        Set<Class<?>> nests = slots.stream()
                .map(slot -> slot.field.getDeclaringClass().getNestHost())
                .collect(Collectors.toSet());
        Search search =
                new Search(classes, heap, code -> nests.contains(code.owner().getNestHost()));
        Set<Object> searched = new HashSet<>();
        for (Slot slot : slots) {
            Class<?> declaring = slot.field.getDeclaringClass();
            if (searched.add(List.of(declaring, slot.owner)) && !declaring.isHidden()) {
                List<Class<?>> writers =
                        slot.owner.isPresent() ? List.of(declaring) : List.of(declaring.getNestMembers());
                writers.forEach(type -> callAll(search, type, slot.owner));
            }
        }
        search.runToEnd();
    }

    private static boolean canChange(Slot slot) {
        return !Modifier.isFinal(slot.field.getModifiers())
                || slot.held()
                        .filter(held -> !isUnmodifiable(held)
                                && (held.isContainer() || held.type().isArray()))
                        .isPresent();
    }

    private void callAll(Search search, Class<?> type, Optional<Held> object) {
        for (Code code : classes.methods(type)) {
            if (!code.is(AccessFlag.PRIVATE) && !code.name().equals(ConstantDescs.CLASS_INIT_NAME)) {
                Flow receiver = object.filter(_ -> !code.name().equals(ConstantDescs.INIT_NAME))
                        .map(search.calls::flowOf)
                        .orElseGet(search::newFlow);
                search.calls.callFromOutside(Site.ofLibrary(), code, receiver, search.newFlow());
            }
        }
    }

    private Optional<Finding> judge(Read read) {
        Slot slot = read.slot();
        String name = nameOf(slot);
        List<Held> parts = new ArrayList<>();
        slot.held().ifPresent(held -> collect(held, parts, new HashSet<>()));
        for (Held part : parts) {
            Optional<Hazard> hazard = Hazard.ofValue(part.value)
                    .filter(found -> !found.isInput() || read.value().matters());
            if (hazard.isPresent()) {
                return Optional.of(new Finding(read.site(), hazard.get(), name + " holds a " + typeOf(part)));
            }
        }
        if (!read.value().matters() || isSaved(slot)) {
            return Optional.empty();
        }
        return changeOf(slot)
                .or(() ->
                        parts.stream().flatMap(part -> changeOf(part).stream()).findFirst())
                .map(change -> new Finding(read.site(), Hazard.UNSAVED_STATE, name + ", which " + change));
    }

    private void collect(Held held, List<Held> parts, Set<Held> seen) {
        if (seen.add(held)) {
            parts.add(held);
            heap.contents(held).forEach(part -> collect(part, parts, seen));
        }
    }

    private static String nameOf(Slot slot) {
        return slot.owner
                .filter(Held::isLambda)
                .flatMap(lambda -> lambda.origin)
                .map(field -> "a variable that the lambda in " + Finding.nameOf(field) + " captures")
                .orElse(Finding.nameOf(slot.field));
    }

    private static String typeOf(Held held) {
        return held.type().getTypeName();
    }

    private static Optional<String> changeOf(Slot slot) {
        int modifiers = slot.field.getModifiers();
        boolean isOpenToAll = Modifier.isStatic(modifiers) && !Modifier.isPrivate(modifiers);
        if (slot.writtenAt != null) {
            return Optional.of("is assigned at " + slot.writtenAt);
        } else if (!Modifier.isFinal(modifiers) && (isOpenToAll || Modifier.isVolatile(modifiers))) {
            return Optional.of("is not final");
        }
        return Optional.empty();
    }

    private static Optional<String> changeOf(Held held) {
        if (held.isSaved || isUnmodifiable(held)) {
            return Optional.empty();
        } else if (held.changedAt != null) {
            return Optional.of("is changed at " + held.changedAt);
        } else if (isForSharing(held)) {
            return Optional.of("holds a " + typeOf(held) + ", a type for sharing changes between threads");
        }
        return Optional.empty();
    }

    private static boolean isForSharing(Held held) {
        String name = held.type().getName();
        return held.isContainer()
                ? name.startsWith("java.util.concurrent.") || name.startsWith("java.util.Collections$Synchronized")
                : name.startsWith("java.util.concurrent.atomic.");
    }

    static boolean isUnmodifiable(Held held) {
        String name = held.type().getName();
        return name.startsWith("java.util.ImmutableCollections")
                || name.startsWith("java.util.Collections$Unmodifiable")
                || name.startsWith("java.util.Collections$Empty")
                || (held.type().isArray() && Array.getLength(held.value) == 0);
    }
}
