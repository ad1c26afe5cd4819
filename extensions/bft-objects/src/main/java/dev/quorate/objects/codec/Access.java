package dev.quorate.objects.codec;

import java.lang.reflect.AccessibleObject;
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
}
