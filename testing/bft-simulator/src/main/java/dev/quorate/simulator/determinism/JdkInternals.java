package dev.quorate.simulator.determinism;

import java.lang.invoke.MethodHandles;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reaches what the JDK has no API for, such as the method behind a lambda, without options on the test's command line. It relies on
 * the module {@code jdk.unsupported}. Any method may fail on a future JDK, so callers must treat a failure as "not checked".
 */
final class JdkInternals {
    /** The access modes of the JDK's own lookup. */
    private static final int TRUSTED = -1;

    private static final Map<Class<?>, Constructor<?>> ALLOCATORS = new ConcurrentHashMap<>();
    private static MethodHandles.Lookup lookup;

    private JdkInternals() {}

    /** Returns a lookup with access to every member. */
    static synchronized MethodHandles.Lookup lookup() throws ReflectiveOperationException {
        if (lookup == null) {
            Class<MethodHandles.Lookup> type = MethodHandles.Lookup.class;
            lookup = type.cast(constructor(type, type.getDeclaredConstructor(Class.class, Class.class, int.class))
                    .newInstance(Object.class, null, TRUSTED));
        }
        return lookup;
    }

    /** Creates an instance without running its constructors. For child JVMs only, since it keeps the class loaded. */
    static Object allocate(Class<?> type) throws ReflectiveOperationException {
        if (!ALLOCATORS.containsKey(type)) {
            ALLOCATORS.put(type, constructor(type, Object.class.getConstructor()));
        }
        return ALLOCATORS.get(type).newInstance();
    }

    private static Constructor<?> constructor(Class<?> type, Constructor<?> toRun) throws ReflectiveOperationException {
        Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
        return (Constructor<?>) factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                .invoke(factory.getMethod("getReflectionFactory").invoke(null), type, toRun);
    }

    /** Makes a member accessible, even if its module is not open. */
    static <T extends AccessibleObject> T open(T member) throws ReflectiveOperationException {
        if (!member.trySetAccessible()) {
            lookup().findVarHandle(AccessibleObject.class, "override", boolean.class)
                    .set(member, true);
        }
        return member;
    }

    /** Returns the methods and constructors that a class refers to. Unlike a class file, this exists for lambdas too. */
    static List<Executable> methodsCalledBy(Class<?> type) throws ReflectiveOperationException {
        return constants(type, "getMethodAt", Executable.class);
    }

    /** Returns a class's string literals, which compilers list in the order of their first use. */
    static List<String> literalsOf(Class<?> type) throws ReflectiveOperationException {
        return constants(type, "getStringAt", String.class);
    }

    private static <T> List<T> constants(Class<?> type, String getter, Class<T> kind)
            throws ReflectiveOperationException {
        Object pool = open(Class.class.getDeclaredMethod("getConstantPool")).invoke(type);
        int size = (Integer) open(pool.getClass().getMethod("getSize")).invoke(pool);
        Method get = open(pool.getClass().getMethod(getter, int.class));
        List<T> constants = new ArrayList<>();
        for (int i = 1; i < size; i++) {
            try {
                constants.add(kind.cast(get.invoke(pool, i)));
            } catch (InvocationTargetException e) {
                // The constant is of another kind.
            }
        }
        return constants;
    }

    /** Returns the classes that have been loaded from the class path. */
    static List<Class<?>> loadedClasses() throws ReflectiveOperationException {
        List<?> classes = (List<?>) lookup().findVarHandle(ClassLoader.class, "classes", ArrayList.class)
                .get(ClassLoader.getSystemClassLoader());
        return List.of(classes.toArray(new Class<?>[0]));
    }

    /** Replaces the map behind {@link System#getenv()}. Except on Windows, {@link System#getenv(String)} reads it too. */
    static void setEnvironment(Map<String, String> variables) throws ReflectiveOperationException {
        setFinal(System.getenv().getClass().getDeclaredField("m"), System.getenv(), variables);
    }

    /** Sets what {@link InetAddress#getLocalHost} returns. */
    static void setLocalHost(InetAddress host) throws ReflectiveOperationException {
        Field cache = open(InetAddress.class.getDeclaredField("cachedLocalHost"));
        Object entry = open(cache.getType().getDeclaredConstructor(String.class, InetAddress.class))
                .newInstance(host.getHostName(), host);
        setFinal(cache.getType().getDeclaredField("expiryTime"), entry, System.nanoTime() + Long.MAX_VALUE / 2);
        cache.set(null, entry);
    }

    /** From Java 26 on, a final field can be set only if its package is really open, as {@link JavaCommand} arranges. */
    private static void setFinal(Field field, Object owner, Object value) throws IllegalAccessException {
        field.setAccessible(true);
        field.set(owner, value);
    }
}
