package example.check;

import dev.quorate.objects.Agreed;
import dev.quorate.objects.ObjectService;
import java.lang.reflect.Constructor;
import java.util.Comparator;
import java.util.stream.Stream;

/** The interface of the services that these tests check. */
public interface Shop {
    final class Denied extends Exception {
        private static final long serialVersionUID = 1;

        public Denied(String message) {
            super(message);
        }
    }

    String call(String text) throws Denied;

    /** The implementations that are nested in a class. */
    static Stream<Class<? extends Shop>> in(Class<?> outer) {
        return Stream.of(outer.getDeclaredClasses())
                .filter(Shop.class::isAssignableFrom)
                .sorted(Comparator.comparing(Class::getName))
                .map(type -> type.asSubclass(Shop.class));
    }

    /** Replicates a class whose constructor takes an {@link Agreed}, or nothing. */
    static ObjectService serviceOf(Class<? extends Shop> type) {
        return ObjectService.of(Shop.class, agreed -> {
            try {
                Constructor<?> constructor = type.getDeclaredConstructors()[0];
                constructor.setAccessible(true);
                return type.cast(
                        constructor.getParameterCount() == 0
                                ? constructor.newInstance()
                                : constructor.newInstance(agreed));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        });
    }
}
