package dev.quorate.simulator.determinism;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * A deep copy of an object for a child JVM. It extends Java serialization to lambdas, records and plain objects that are not
 * {@link Serializable}. Resources such as threads and sockets become null, because a lambda often captures a whole test instance for
 * the sake of one field. Static fields are not copied. A copy may therefore behave differently, which {@link Comparison} checks.
 */
final class ObjectCopy implements Serializable {
    private static final long serialVersionUID = 1;
    private static final int MAX_BYTES = 64 << 20;

    /** The packages of the JDK whose objects are plain data. */
    private static final Pattern JDK_DATA = Pattern.compile("java\\.(util|time.*|text)");

    private final byte[] bytes;
    private final TreeSet<String> omitted = new TreeSet<>();
    private final TreeSet<String> copied = new TreeSet<>();

    /** @throws IOException if the object cannot be copied, or is too large */
    ObjectCopy(Object original) throws IOException {
        ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new Output(buffer)) {
            out.writeObject(original);
        } catch (RuntimeException | StackOverflowError | LinkageError e) {
            throw new IOException(e);
        }
        bytes = buffer.toByteArray();
    }

    Object rebuild() throws IOException, ClassNotFoundException {
        return new ObjectInputStream(new ByteArrayInputStream(bytes)).readObject();
    }

    /** Returns the names of the classes whose instances became null. */
    Set<String> omitted() {
        return omitted;
    }

    /** Returns the names of the classes copied field by field. A lambda's name begins with its declaring class. */
    Set<String> copied() {
        return copied;
    }

    static boolean isOfJdk(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader().equals(ClassLoader.getPlatformClassLoader());
    }

    private final class Output extends ObjectOutputStream {
        private final ByteArrayOutputStream buffer;

        Output(ByteArrayOutputStream buffer) throws IOException {
            super(buffer);
            this.buffer = buffer;
            enableReplaceObject(true);
        }

        @Override
        protected Object replaceObject(Object object) throws IOException {
            if (buffer.size() > MAX_BYTES) {
                buffer.reset(); // The stream goes on to write the exception.
                throw new IOException("more than " + (MAX_BYTES >> 20) + " MiB would have to be copied");
            }
            Class<?> type = object.getClass();
            if (object instanceof Serializable) {
                return object;
            } else if (object instanceof Path || object instanceof Charset) {
                return new ByName(object instanceof Path, object.toString());
            } else if (isResource(type)) {
                omitted.add(type.getName());
                return null;
            }
            copied.add(type.getName());
            return new ByFields(object);
        }
    }

    private static boolean isResource(Class<?> type) {
        if (type == Object.class || type == Record.class || type.isHidden()) {
            return false;
        }
        return AutoCloseable.class.isAssignableFrom(type)
                || (isOfJdk(type) && !JDK_DATA.matcher(type.getPackageName()).matches())
                || isResource(type.getSuperclass());
    }

    private record ByName(boolean isPath, String name) implements Serializable {
        private Object readResolve() {
            return isPath ? Path.of(name) : Charset.forName(name);
        }
    }

    /** Stands for an object in the stream: its class or {@link LambdaCode}, followed by the values of its fields. */
    private static final class ByFields implements Serializable {
        private static final long serialVersionUID = 1;
        private transient Object object;

        ByFields(Object object) {
            this.object = object;
        }

        private void writeObject(ObjectOutputStream out) throws IOException {
            try {
                Class<?> type = object.getClass();
                List<Field> fields = fields(type);
                out.writeObject(type.isHidden() ? LambdaCode.of(type) : type);
                out.writeInt(fields.size());
                for (Field field : fields) {
                    out.writeObject(field.get(object));
                }
            } catch (ReflectiveOperationException e) {
                throw new IOException(e);
            }
        }

        private void readObject(ObjectInputStream in) throws IOException {
            try {
                Object kind = in.readObject();
                if (kind instanceof LambdaCode lambda) {
                    List<Object> captured = new ArrayList<>();
                    object = lambda.instantiate(captured);
                    captured.addAll(values(in));
                } else if (kind instanceof Class<?> type && type.isRecord()) {
                    Class<?>[] components =
                            fields(type).stream().map(Field::getType).toArray(Class<?>[]::new);
                    object = JdkInternals.open(type.getDeclaredConstructor(components))
                            .newInstance(values(in).toArray());
                } else {
                    object = JdkInternals.allocate((Class<?>) kind);
                    Iterator<Object> values = values(in).iterator();
                    for (Field field : fields(object.getClass())) {
                        field.set(object, values.next());
                    }
                }
            } catch (ReflectiveOperationException e) {
                throw new IOException(e);
            }
        }

        private static List<Object> values(ObjectInputStream in) throws IOException, ClassNotFoundException {
            List<Object> values = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                Object value = in.readObject();
                // In a cycle, the stream returns the stand-in of an object that it is still reading.
                values.add(value instanceof ByFields unfinished ? unfinished.object : value);
            }
            return values;
        }

        private Object readResolve() {
            return object;
        }

        private static List<Field> fields(Class<?> type) throws ReflectiveOperationException {
            List<Field> fields = new ArrayList<>();
            for (Class<?> each = type; each != null; each = each.getSuperclass()) {
                for (Field field : each.getDeclaredFields()) {
                    if (!Modifier.isStatic(field.getModifiers())) {
                        fields.add(JdkInternals.open(field));
                    }
                }
            }
            return fields;
        }
    }
}
