package dev.quorate.objects.plain;

import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateView;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Access;
import dev.quorate.objects.plain.StateField.Filling;
import dev.quorate.objects.plain.StateField.Saved;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;

/**
 * An object, and what its plain fields held when the last call had succeeded.
 *
 * <p>One rule keeps a replica that runs on like one that was restored. When a call ends, the object is {@linkplain #settle made equal}
 * to what a restore would give. If that is impossible, or the call has thrown, the last good state is {@linkplain #moveTo moved to} a
 * new object.
 */
public final class PlainState {
    /**
     * The elements of a field in a snapshot.
     *
     * @param isConverted whether they were written with another type. A converter may return any object, so they need a round trip
     */
    record Stored(List<Object> elements, boolean isConverted) {}

    /** The fields with their types in each version of the service. */
    private final IntFunction<List<StateField>> forms;

    private final List<StateField> fields;
    private final Object object;
    /** For each field. Replaced as a whole, because views share it. */
    private Saved[] saved;

    /** What a reader's object has {@linkplain Frozen#copyTo copied} last; null for any other object. */
    private Saved[] original;

    private PlainState(IntFunction<List<StateField>> forms, List<StateField> fields, Object object) {
        this.forms = forms;
        this.fields = fields;
        this.object = object;
        this.saved = new Saved[fields.size()];
    }

    /**
     * @param object a new one
     * @param stored by the names of the fields; the others keep their initial values
     * @throws UnfitException if a field could not be restored from what it then holds
     */
    static PlainState of(IntFunction<List<StateField>> forms, int version, Object object, Map<String, Stored> stored) {
        List<StateField> fields = forms.apply(version);
        PlainState state = new PlainState(forms, fields, object);
        state.fill(i -> stored.containsKey(fields.get(i).name())
                ? stored.get(fields.get(i).name()).elements()
                : null);
        for (int i = 0; i < fields.size(); i++) {
            StateField field = fields.get(i);
            Stored read = stored.get(field.name());
            if (read != null) {
                field.sort(object);
            }
            if (read != null && read.isConverted()) {
                requireAllKept(
                        field, field.elements(object).size(), read.elements().size());
            }
            boolean isAsRead = read != null && !read.isConverted();
            Saved tracked = field.track(object, isAsRead ? field.none().with(field.elements(object)) : field.none());
            // Without a shape, a tree is rebuilt.
            state.saved[i] = isAsRead ? tracked : new Saved(field.none(), null, tracked.incomparable(), false);
        }
        state.settle();
        return state;
    }

    private static void requireAllKept(StateField field, int kept, int stored) {
        if (kept < stored) {
            throw new UnfitException(field.label() + ": it would keep only " + kept + " of " + stored
                    + " elements, because some are equal now: keep its type");
        }
    }

    /** @param elements by the index of a field; null for one that stays as it is */
    private void fill(IntFunction<List<Object>> elements) {
        for (Filling filling : Filling.values()) {
            for (int i = 0; i < fields.size(); i++) {
                StateField field = fields.get(i);
                try {
                    if (field.filling(object) == filling && elements.apply(i) != null) {
                        field.fill(object, elements.apply(i));
                    }
                } catch (UnfitException e) {
                    throw named(field, e);
                }
            }
        }
    }

    private static UnfitException named(StateField field, UnfitException e) {
        return new UnfitException(field.label() + ": " + e.getMessage());
    }

    public Object object() {
        return object;
    }

    /**
     * Makes the object equal to what a restore would give, and takes that as the last good state.
     *
     * @return whether copies have taken the place of any elements
     * @throws UnfitException if that is impossible. The last good state stays, and the object must be given up
     */
    public boolean settle() {
        Saved[] next = new Saved[saved.length];
        boolean isReplaced = false;
        for (int i = 0; i < next.length; i++) {
            try {
                next[i] = fields.get(i).settle(object, saved[i]);
            } catch (UnfitException e) {
                throw named(fields.get(i), e);
            }
            isReplaced |= next[i].isReplaced();
        }
        saved = next;
        return isReplaced;
    }

    /**
     * {@linkplain #settle Settles} the object after a call, and reports what the call has changed.
     *
     * @param changes gets the name of each changed field that this version of the service has, and a checksum of the change
     */
    public boolean settle(int version, ObjLongConsumer<String> changes) {
        Saved[] before = saved;
        boolean isReplaced = settle();
        for (int i = 0; i < saved.length; i++) {
            long change = saved[i].contents()
                    .changeFrom(before[i].contents(), fields.get(i).isDistinct());
            if (change != 0 && fields.get(i).since() <= version) {
                changes.accept(fields.get(i).name(), change);
            }
        }
        return isReplaced;
    }

    /**
     * The name of the first field of this version of the service that has left the last good state. Unlike {@link #isUnchanged},
     * this compares values and not references, so all replicas find the same field.
     */
    public Optional<String> changedField(int version) {
        return IntStream.of(fieldsIn(version))
                .filter(i -> !isUnchanged(fields.get(i), saved[i]) && holdsOtherValues(fields.get(i), saved[i]))
                .mapToObj(i -> fields.get(i).name())
                .min(Comparator.naturalOrder());
    }

    private boolean holdsOtherValues(StateField field, Saved last) {
        try {
            return field.none().with(field.elements(object)).changeFrom(last.contents(), field.isDistinct()) != 0;
        } catch (RuntimeException e) {
            return true; // What it held before could be encoded.
        }
    }

    /** Whether two places in the fields hold the same mutable part, which a restore would separate. */
    public boolean sharesParts() {
        Set<Object> parts = Collections.newSetFromMap(new IdentityHashMap<>());
        List<Object> shared = new ArrayList<>();
        for (StateField field : fields) {
            if (field instanceof ContainerField) {
                parts.add(Access.get(field.field(), object));
            }
        }
        for (StateField field : fields) {
            field.elements(object)
                    .forEach(element -> MutableParts.forEach(element, part -> {
                        if (!parts.add(part)
                                && (part instanceof byte[] bytes
                                        ? bytes.length > 0
                                        : !ContainerClasses.isUnmodifiable(part))) {
                            shared.add(part);
                        }
                    }));
        }
        return !shared.isEmpty();
    }

    /** Whether the object is certain to be in the last good state. */
    public boolean isUnchanged() {
        for (int i = 0; i < saved.length; i++) {
            if (!isUnchanged(fields.get(i), saved[i])) {
                return false;
            }
        }
        return true;
    }

    private boolean isUnchanged(StateField field, Saved last) {
        if (field.field().getType().isPrimitive()) {
            return MutableParts.areSameConstant(last.contents().element(0), Access.get(field.field(), object));
        }
        return last.contents().isListedBy(field.elements(object))
                && last.contents().isIntact()
                && (last.shape() == null || last.shape().isIntact());
    }

    /** Gives a new object the last good state. It takes over the elements that are intact, so this object must be given up. */
    public PlainState moveTo(Object fresh) {
        PlainState state = new PlainState(forms, fields, fresh);
        Contents[] contents = new Contents[saved.length];
        for (int i = 0; i < contents.length; i++) {
            contents[i] = saved[i].contents().repaired();
        }
        state.fill(i -> contents[i].elements());
        for (int i = 0; i < contents.length; i++) {
            state.saved[i] = fields.get(i).track(fresh, contents[i]);
        }
        return state;
    }

    /**
     * Gives a new object what a snapshot of the last good state holds in a version. Later fields keep their initial values. This
     * object must be given up.
     *
     * @param next the version whose types the fields have from now on
     */
    public PlainState moveTo(Object fresh, int version, int next) {
        Map<String, Stored> kept = new TreeMap<>();
        for (int i : fieldsIn(version)) {
            kept.put(
                    fields.get(i).name(),
                    new Stored(
                            saved[i].contents().repaired().elements(),
                            !fields.get(i).equals(forms.apply(next).get(i))));
        }
        return of(forms, next, fresh, kept);
    }

    /** Whether the fields have the types of this version of the service. */
    public boolean hasTypesOf(int version) {
        return fields.equals(forms.apply(version));
    }

    /** Whether a version of the service adds a field. */
    public boolean growsIn(int version) {
        return fields.stream().anyMatch(field -> field.since() == version);
    }

    private int[] fieldsIn(int version) {
        return IntStream.range(0, fields.size())
                .filter(i -> fields.get(i).since() <= version)
                .toArray();
    }

    /** The last good state, to be written on any thread: of each field its name, its type and what it holds. */
    public StateView freeze() {
        Saved[] frozen = saved;
        return out -> {
            int[] written = fieldsIn(out.serviceVersion());
            out.writeInt(written.length);
            List<StateField> inForce = forms.apply(out.serviceVersion());
            for (int i : written) {
                StateField field = inForce.get(i);
                out.writeString(field.name());
                out.writeString(field.shape());
                Contents contents = frozen[i].contents();
                // Until its first call, an object does not know the version in effect.
                field.write(
                        field.equals(fields.get(i)) ? contents : field.none().with(contents.detached()), out);
            }
        };
    }

    /** The last good state, for readers. */
    public Frozen share() {
        return new Frozen(this);
    }

    /** A last good state, which any thread may copy. */
    public static final class Frozen {
        private final IntFunction<List<StateField>> forms;
        private final List<StateField> fields;
        private final Saved[] saved;

        private Frozen(PlainState state) {
            forms = state.forms;
            fields = state.fields;
            saved = state.saved;
        }

        /** Whether it holds the values that an earlier one held. Replicas must agree on that, whichever references they share. */
        public boolean isSameAs(Frozen earlier) {
            return fields.equals(earlier.fields)
                    && IntStream.range(0, saved.length)
                            .allMatch(i -> saved[i].contents().hasValuesOf(earlier.saved[i].contents()));
        }

        private boolean isSame(int field, Saved[] earlier) {
            return saved[field].contents().equals(earlier[field].contents());
        }

        /**
         * Gives this state to a reader's object, which must be in its own last good state. Fills only the fields that have changed
         * since its last copy, and shares only immutable elements.
         */
        public PlainState copyTo(PlainState reader) throws IOException {
            boolean isUpdate = reader.original != null && fields.equals(reader.fields);
            Contents[] copies = new Contents[saved.length];
            for (int i = 0; i < copies.length; i++) {
                if (!isUpdate || !isSame(i, reader.original)) {
                    copies[i] = fields.get(i).none().with(saved[i].contents().detached());
                }
            }
            PlainState state = new PlainState(forms, fields, reader.object);
            state.fill(i -> copies[i] == null ? null : copies[i].elements());
            for (int i = 0; i < copies.length; i++) {
                state.saved[i] =
                        copies[i] == null ? reader.saved[i] : fields.get(i).track(state.object, copies[i]);
            }
            state.original = saved;
            return state;
        }
    }

    /** For simulations: the bytes of what each field holds now, by its label. */
    public SortedMap<String, Bytes> presentBytes() throws IOException {
        SortedMap<String, Bytes> all = new TreeMap<>();
        for (StateField field : fields) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            field.write(field.none().with(field.elements(object)), new SnapshotWriter(bytes));
            all.put(field.label(), Bytes.wrap(bytes.toByteArray()));
        }
        return all;
    }
}
