package dev.quorate.junit;

import dev.quorate.core.ReplicatedService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * Another version of your service, loaded from its jar, so that one test can run two versions of the same classes. Thread-safe.
 *
 * <pre>{@code
 * try (ServiceJar deployed = ServiceJar.open(Path.of("releases/deals-1.jar"), "com.example.Server", "service");
 *         TestCluster cluster = TestCluster.of(deployed).open()) {
 *     cluster.upgradeInTurn(Server::service, calls);
 * }
 * }</pre>
 *
 * <p>The jar's classes and resources take precedence over the test's. Quorate and SLF4J always come from the test.
 *
 * @since 2.0
 */
public final class ServiceJar implements Supplier<ReplicatedService>, AutoCloseable {
    private final URLClassLoader loader;
    private final Method factory;

    private ServiceJar(URLClassLoader loader, Method factory) {
        this.loader = loader;
        this.factory = factory;
    }

    /**
     * Opens a jar, or a directory of classes.
     *
     * @param className the binary name of a class in it, outside of {@code dev.quorate}
     * @param methodName a static method of that class, without parameters, that returns a new service
     * @throws IllegalArgumentException if the jar lacks that class, or the class lacks that method
     */
    @SuppressWarnings("ReferenceEquality") // Class loaders have only their identity.
    public static ServiceJar open(Path jar, String className, String methodName) throws IOException {
        URLClassLoader loader = new ChildFirst(jar.toUri().toURL());
        try {
            Class<?> type = loader.loadClass(className);
            if (type.getClassLoader() != loader) {
                // Otherwise a wrong path would test the new code against itself.
                throw new ClassNotFoundException(className);
            }
            Method factory = type.getDeclaredMethod(methodName);
            if (!Modifier.isStatic(factory.getModifiers())
                    || !ReplicatedService.class.isAssignableFrom(factory.getReturnType())) {
                throw new NoSuchMethodException(factory.toString());
            }
            factory.setAccessible(true);
            return new ServiceJar(loader, factory);
        } catch (ReflectiveOperationException e) {
            loader.close();
            throw new IllegalArgumentException(
                    jar + " has no static method " + className + "." + methodName
                            + "() that returns a service: check the path and the names",
                    e);
        }
    }

    /** Creates a new service. */
    @Override
    public ReplicatedService get() {
        try {
            return (ReplicatedService) factory.invoke(null);
        } catch (InvocationTargetException | IllegalAccessException e) {
            throw e.getCause() instanceof RuntimeException own
                    ? own
                    : new IllegalStateException(factory + " failed", e);
        }
    }

    /** Closes the jar. Stop the replicas that run its service first. */
    @Override
    public void close() {
        try {
            loader.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class ChildFirst extends URLClassLoader {
        ChildFirst(URL jar) {
            super(new URL[] {jar}, Thread.currentThread().getContextClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            // A jar may bundle these, but the service must share them with its replica.
            boolean isShared = name.startsWith("dev.quorate.") || name.startsWith("org.slf4j.");
            if (isShared || findResource(name.replace('.', '/') + ".class") == null) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }
        }

        @Override
        public URL getResource(String name) {
            URL own = findResource(name);
            return own == null ? super.getResource(name) : own;
        }
    }
}
