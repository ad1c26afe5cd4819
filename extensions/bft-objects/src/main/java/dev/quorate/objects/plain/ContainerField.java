package dev.quorate.objects.plain;

import dev.quorate.core.SnapshotWriter;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Access;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.codec.Container;
import dev.quorate.objects.codec.Container.Order;
import dev.quorate.objects.codec.Decoder;
import dev.quorate.objects.codec.Evolution;
import dev.quorate.objects.codec.Shape;
import dev.quorate.objects.codec.Trees;
import dev.quorate.objects.codec.Version;
import dev.quorate.objects.plain.MutableParts.TreeShape;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** A plain field with a collection or a map that always stays the same one: it is filled again, and keeps its comparator. */
final class ContainerField implements StateField {
    private static final String UNSORTED = "its keys are no longer in order: remove a key before you change it or what"
            + " it is sorted by, and compare numbers with compare, not by subtracting";
    private static final String UNFILLABLE = "it would not take its own elements back in a restore: do not change an"
            + " element or key in place, and let its comparator accept every element and read only plain fields";

    private final Field field;
    private final Codec<Object> codec;
    private final Container<Object, Object> container;
    private final Contents none;
    private final Runs runs = new Runs();

    /** @param codec of an element, or of an entry if {@code isMap} */
    @SuppressWarnings("unchecked") // It is used with this field and this codec only.
    ContainerField(Field field, Codec<Object> codec, boolean isMap) {
        this.field = field;
        this.codec = codec;
        Container<?, ?> kind = isMap ? new Container.OfMap<>() : new Container.OfCollection<>();
        this.container = (Container<Object, Object>) kind;
        this.none = Contents.empty(codec, isMap);
    }

    @Override
    public Field field() {
        return field;
    }

    @Override
    public StateField in(Version version) {
        return new ContainerField(
                field, Codecs.ofElements(field, version), Map.class.isAssignableFrom(field.getType()));
    }

    @Override
    public String shape() {
        return field.getType().getSimpleName() + "<" + codec.shape() + ">";
    }

    @Override
    public Shape fullShape() {
        return Shape.ofContainer(field.getType().getSimpleName(), codec);
    }

    @Override
    public Contents none() {
        return none;
    }

    private Object of(Object object) {
        return Access.get(field, object);
    }

    @Override
    public Collection<?> elements(Object object) {
        return container.elements(of(object));
    }

    @Override
    public void fill(Object object, List<Object> elements) {
        container.fill(of(object), elements);
    }

    @Override
    public Filling filling(Object object) {
        return ContainerClasses.filling(of(object));
    }

    @Override
    public void sort(Object object) {
        Object live = of(object);
        if (!Trees.check(live).isSorted()) {
            container.sort(live);
            container.fill(live, container.copy(live)); // For the shape that a restore gives it from now on.
        }
    }

    @Override
    public Saved track(Object object, Contents contents) {
        Object live = of(object);
        return Trees.hasCustomOrder(live)
                ? new Saved(contents, new TreeShape(live), Trees.check(live).incomparable(), false)
                : new Saved(contents);
    }

    @Override
    public Saved settle(Object object, Saved before) {
        Object live = of(object);
        Contents.Update update = before.contents().update(container.elements(live));
        Contents contents = update.contents();
        boolean hasCustomOrder = Trees.hasCustomOrder(live);
        boolean isRefilled = update.replacesKeys()
                || !ContainerClasses.isSimple(live)
                || (hasCustomOrder && (before.shape() == null || !before.shape().isIntact()));
        if (isRefilled) {
            contents = RoundTrip.attempt(UNFILLABLE, () -> refill(live, update.contents()));
        } else if (update.replacesValues()) {
            replaceValues(live, contents);
        }
        List<Object> incomparable = before.incomparable();
        if (isRefilled || (hasCustomOrder && Order.ofClass(live) == Order.COMPARATOR)) {
            incomparable =
                    requireSorted(live, incomparable); // A comparator may read other fields, which may have changed.
        }
        TreeShape shape = !hasCustomOrder ? null : isRefilled ? new TreeShape(live) : before.shape();
        return new Saved(
                contents,
                shape,
                hasCustomOrder ? incomparable : List.of(),
                update.replacesKeys() || update.replacesValues() || contents != update.contents());
    }

    /** Fills it as a restore does. A {@code PriorityQueue} may arrange its elements in another way then, but only once. */
    private Contents refill(Object live, Contents contents) {
        container.fill(live, contents.elements());
        if (contents.isListedBy(container.elements(live))) {
            return contents;
        }
        Contents arranged = contents.update(container.elements(live)).contents();
        container.fill(live, arranged.elements());
        if (arranged.size() != contents.size() || !arranged.isListedBy(container.elements(live))) {
            throw new UnfitException(UNFILLABLE);
        }
        return arranged;
    }

    @SuppressWarnings("unchecked") // Only a map has values, and they were read by its codec.
    private static void replaceValues(Object live, Contents contents) {
        var indexes = IntStream.range(0, contents.size()).iterator();
        ((Map<Object, Object>) live).replaceAll((key, value) -> contents.value(indexes.nextInt()));
    }

    /** Returns the keys that cannot be compared, which must all be known. */
    private static List<Object> requireSorted(Object live, List<Object> known) {
        Trees.Check check = Trees.check(live);
        if (!known.containsAll(check.incomparable())) {
            throw new UnfitException(RoundTrip.INCOMPARABLE);
        } else if (!check.isSorted()) {
            throw new UnfitException(UNSORTED);
        }
        return check.incomparable();
    }

    @Override
    public void write(Contents contents, SnapshotWriter out) throws IOException {
        runs.write(contents, out);
    }

    @Override
    public Reader reader(Shape written) {
        Decoder<Object> decoder = Evolution.STRICT.elements(written, codec);
        return in -> {
            List<Object> elements = new ArrayList<>();
            Runs.read(in, decoder, elements::add);
            return elements;
        };
    }
}
