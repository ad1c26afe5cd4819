package dev.quorate.objects.codec;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;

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
