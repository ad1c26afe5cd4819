package dev.quorate.core.check;

import dev.quorate.core.ConfigException;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.check.Classes.Signature;
import dev.quorate.core.check.Classes.Target;
import dev.quorate.core.check.Routine.Site;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.core.wrapper.ServiceWrapper;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Refuses a service whose results may differ between replicas. Thread-safe. */
public final class ServiceCheck {
    /** The methods of a service that may differ between replicas, or that run only at its start. */
    private static final Set<String> LOCAL_METHODS = Set.of(
            "predict",
            "accepts",
            "methodOf",
            "describeKey",
            "declarations",
            "timerSource",
            "measureQuota",
            "oldestServiceVersion",
            "newestServiceVersion");

    private static final Set<String> SNAPSHOT_METHODS =
            Set.of("snapshot", "freeze", "restore", "freezeFields", "restoreFields");

    /** How many objects tell two instances of a service apart. */
    private static final int MAX_PARTS = 256;

    /** Code that only logs may call a whole library, whose search would hold up a replica's start. */
    private static final int MAX_SHARED_METHODS = 3000;

    /** What has passed, for each class. The values are of the JDK's classes, so they keep no class loader alive. */
    private static final ClassValue<Set<String>> PASSED = new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
            return ConcurrentHashMap.newKeySet();
        }
    };

    private final Trust trust = Trust.fromProperty();
    private final Classes classes = new Classes(trust);
    private final Heap heap;
    private final Search search;
    private final Site calls = Site.ofLibrary();
    private final Site snapshots = Site.ofLibrary();
    private final List<Held> roots = new ArrayList<>();

    private ServiceCheck(Predicate<Field> opener, boolean entersExemptCode) {
        heap = new Heap(classes, opener, this::onFound);
        search = new Search(classes, heap, code -> entersExemptCode || !classes.isExempt(code));
    }

    /**
     * Checks a byte-level service and those that it holds.
     *
     * @throws ConfigException with the chains of calls and the remedies
     */
    public static void require(ReplicatedService service) {
        ServiceCheck check = new ServiceCheck(_ -> false, false);
        check.requireTimersShown(service);
        check.refusalOf(service, service.getClass(), _ -> {}).ifPresent(refusal -> {
            throw new ConfigException(refusal);
        });
    }

    /**
     * Checks a replicated object, and returns the chains of calls and the remedies if it is refused.
     *
     * @param type its interface; or the object itself, if that is the class of a value to check
     * @param opener makes a field accessible, if its package is open to the caller's module only
     */
    public static Optional<String> refusalOf(
            Object object, Class<?> type, Supplier<EntryPoints> entryPoints, Predicate<Field> opener) {
        ServiceCheck check = new ServiceCheck(opener, false);
        return check.refusalOf(object, type, held -> check.enterObject(held, entryPoints.get()));
    }

    /**
     * Says why instances of a replicated object must not run on different threads; empty if they {@linkplain SharedState may}.
     *
     * @param factory the {@code Supplier} or {@code Function} that has made the object
     */
    public static Optional<String> sharedStateOf(
            Object object, Object factory, Supplier<EntryPoints> entryPoints, Predicate<Field> opener) {
        ServiceCheck check = new ServiceCheck(opener, true);
        if (!check.trust.vouched().isEmpty()) {
            return Optional.of("the code in " + Trust.PROPERTY + " may not be thread-safe");
        }
        String variant = "shares nothing " + check.classesIn(object) + check.classesIn(factory);
        Set<String> passed = PASSED.get(object.getClass());
        Optional<String> shared =
                passed.contains(variant) ? Optional.empty() : check.searchShared(object, factory, entryPoints.get());
        if (shared.isEmpty()) {
            passed.add(variant);
        }
        return shared.map(what -> "instances of " + object.getClass().getSimpleName() + " share " + what);
    }

    private Optional<String> searchShared(Object object, Object factory, EntryPoints entryPoints) {
        enterObject(heap.hold(object, Optional.empty()), entryPoints);
        Held held = heap.hold(factory, Optional.empty());
        search.calls.callBack(
                calls, held, factory instanceof Supplier ? Supplier.class : Function.class, search.newFlow());
        return search.runWithin(MAX_SHARED_METHODS)
                ? new SharedState(classes, heap, held).firstUnsafe()
                : Optional.of("too much code to tell whether it is thread-safe");
    }

    private Optional<String> refusalOf(Object root, Class<?> type, Consumer<Held> enter) {
        String variant = trust.vouched() + " " + classesIn(root);
        Set<String> passed = PASSED.get(type);
        if (passed.contains(variant)) {
            return Optional.empty();
        }
        enter.accept(heap.hold(root, Optional.empty()));
        List<Finding> findings = new ArrayList<>(search.run());
        if (findings.size() < Search.MAX_FINDINGS) {
            findings.addAll(new UnsavedState(classes, heap, snapshots.routine().reachedFields()).findings(roots));
        }
        if (findings.isEmpty()) {
            passed.add(variant);
            return Optional.empty();
        }
        return Optional.of(
                Finding.explain(findings.subList(0, Math.min(findings.size(), Search.MAX_FINDINGS)), ownClass(type)));
    }

    /** The class of the user's service, if wrappers of Quorate surround it. */
    private Class<?> ownClass(Class<?> outermost) {
        return roots.stream()
                .<Class<?>>map(Held::type)
                .filter(each -> !classes.isTrusted(each))
                .findFirst()
                .orElse(outermost);
    }

    /** Instances of one class may hold different code, such as another clock, zone or wrapped service. */
    private Set<String> classesIn(Object root) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<Object> parts = new ArrayList<>(List.of(root));
        Set<String> names = new TreeSet<>();
        for (int i = 0; i < Math.min(parts.size(), MAX_PARTS); i++) {
            Object part = parts.get(i);
            if (Heap.isObject(part) && seen.add(part)) {
                names.add(part.getClass().getName() + Hazard.ofValue(part));
                parts.addAll(heap.elementsOf(part));
                examinedFields(part).forEach(field -> parts.add(heap.valueOf(field, part)));
            }
        }
        return names;
    }

    /** The user's fields, and those in which Quorate keeps the user's code: a wrapped service, a rule or a handler. */
    private List<Field> examinedFields(Object object) {
        List<Field> fields = new ArrayList<>();
        for (Field field : classes.fields(object.getClass())) {
            Class<?> declaring = field.getDeclaringClass();
            boolean holdsCallback = Trust.isOfQuorate(declaring)
                    && field.getType().isInterface()
                    && !(object instanceof ReplicatedService);
            if (!Modifier.isStatic(field.getModifiers())
                    && (!classes.isTrusted(declaring) || holdsCallback || holdsService(object, field))) {
                fields.add(field);
            }
        }
        return fields;
    }

    private boolean holdsService(Object object, Field field) {
        return object instanceof ReplicatedService && heap.valueOf(field, object) instanceof ReplicatedService;
    }

    private void onFound(Held held) {
        if (held.value instanceof ReplicatedService service) {
            search.later(() -> enterService(held, service));
        } else if (Trust.isOfQuorate(held.type())) {
            search.later(() -> enterCallbacks(held));
        }
    }

    private void enterService(Held held, ReplicatedService service) {
        addRoot(held);
        for (Class<?> type : Classes.withSupertypes(held.type())) {
            if (Trust.isOfQuorate(type)) {
                call(snapshots, held, type, SNAPSHOT_METHODS::contains);
                call(calls, held, type, name -> !SNAPSHOT_METHODS.contains(name) && !LOCAL_METHODS.contains(name));
            }
        }
        service.timerSource()
                .map(source -> heap.hold(source, Optional.empty()))
                .ifPresent(source -> call(calls, source, TimerSource.class, _ -> true));
    }

    private void enterObject(Held held, EntryPoints entryPoints) {
        addRoot(held);
        entryPoints.helpers().forEach(helper -> addRoot(heap.hold(helper, Optional.empty())));
        entryPoints.exceptions().forEach(search.calls.trusted()::declare);
        for (Class<?> type : entryPoints.interfaces()) {
            search.calls.callBack(calls, held, type, search.newFlow());
        }
        entryPoints.valueTypes().forEach(type -> search.calls.create(calls, type));
        for (Executable code : entryPoints.valueCode()) {
            classes.resolve(code.getDeclaringClass(), Signature.of(code))
                    .flatMap(Target::code)
                    .ifPresent(found -> search.calls.callFromOutside(calls, found, search.newFlow(), search.newFlow()));
        }
    }

    /** Its fields are examined even if no call reads them, because they may hold rules, handlers and saved state. */
    private void addRoot(Held held) {
        roots.add(held);
        examinedFields(held.value).forEach(field -> heap.slot(held, field));
    }

    private void enterCallbacks(Held holder) {
        for (Field field : examinedFields(holder.value)) {
            heap.slot(holder, field)
                    .flatMap(Heap.Slot::held)
                    .filter(callback -> !(callback.value instanceof ReplicatedService))
                    .ifPresent(callback -> search.calls.callBack(calls, callback, field.getType(), search.newFlow()));
        }
    }

    private void call(Site site, Held held, Class<?> declaring, Predicate<String> isCalled) {
        search.calls.callDeclared(site, held.type(), search.calls.flowOf(held), declaring, isCalled, search.newFlow());
    }

    private void requireTimersShown(ReplicatedService service) {
        for (Field field : examinedFields(service)) {
            if (heap.valueOf(field, service) instanceof ReplicatedService inner && !inner.equals(service)) {
                if (inner.timerSource().isPresent() && service.timerSource().isEmpty()) {
                    throw new ConfigException(
                            Finding.nameOf(field) + " has timers, which would never fire: forward timerSource() to it");
                } else if (field.getDeclaringClass() == ServiceWrapper.class) {
                    requireTimersShown(inner);
                }
            }
        }
    }
}
