package dev.quorate.crypto.plugin;

import java.util.HashSet;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds implementations through {@link ServiceLoader}, on whatever thread and behind whatever class loader. Thread-safe.
 */
public final class Plugins {
    private Plugins() {}

    /**
     * Returns the implementations of an interface, instantiated lazily. First come those from the interface's own class loader:
     * on a thread of a pool, the context class loader does not see the jars of a web application or of a nested jar. Then come
     * those that only the context class loader sees: Quorate may be shared by several applications.
     *
     * <p>The module of the interface must declare that it {@code uses} it. Otherwise the module path leaves its plug-ins out.
     *
     * @throws java.util.ServiceConfigurationError from the stream, if an implementation cannot be loaded
     */
    public static <T> Stream<T> of(Class<T> type) {
        Plugins.class.getModule().addUses(type);
        Set<Class<?>> seen = new HashSet<>();
        return Stream.of(type.getClassLoader(), Thread.currentThread().getContextClassLoader())
                .filter(loader -> sees(loader, type))
                .flatMap(loader -> ServiceLoader.load(type, loader).stream())
                .filter(plugin -> seen.add(plugin.type()))
                .map(ServiceLoader.Provider::get);
    }

    /** What a class loader with a copy of its own of the interface has to offer implements that copy. */
    private static boolean sees(ClassLoader loader, Class<?> type) {
        try {
            return loader != null && Class.forName(type.getName(), false, loader) == type;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }
}
