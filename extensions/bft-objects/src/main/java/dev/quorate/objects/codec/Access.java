package dev.quorate.objects.codec;

import dev.quorate.objects.UnfitException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;

/** Makes non-public members accessible to reflection. */
public final class Access {
    private Access() {}

    /** Makes it accessible; throws an {@link UnfitException} that says what to do if its module does not allow that. */
    public static <M extends AccessibleObject> M open(M member) {
        try {
            member.setAccessible(true);
            return member;
        } catch (InaccessibleObjectException e) {
            throw new UnfitException(member + " is closed to reflection: let module-info.java open its package");
        }
    }

    /** Opens a method without parameters. The handle takes and returns an {@code Object}, and is quicker than reflection. */
    static MethodHandle getter(Method method) {
        try {
            return MethodHandles.lookup().unreflect(open(method)).asType(MethodType.genericMethodType(1));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(method + " was opened", e);
        }
    }

    /** Reads a field that has been opened. */
    public static Object get(Field field, Object object) {
        try {
            return field.get(object);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " was opened", e);
        }
    }

    /** The field behind an enum constant or a record component. */
    static Field field(Class<?> type, String name) {
        try {
            return type.getDeclaredField(name);
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException("every constant and component has a field", e);
        }
    }
}
