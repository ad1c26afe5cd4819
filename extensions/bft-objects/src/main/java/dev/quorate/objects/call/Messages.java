package dev.quorate.objects.call;

import dev.quorate.objects.UnfitException;
import java.lang.reflect.Method;
import java.util.Set;

/**
 * Keeps the JDK's texts out of results. They differ between its versions, and even in one process: once a method is hot, the JIT
 * compiler throws some exceptions without a message and without a stack trace.
 */
public final class Messages {
    /** The JVM throws these from within the user's methods, so a stack trace does not show who wrote the text. */
    private static final Set<Class<?>> IMPLICIT = Set.of(
            ArithmeticException.class,
            ArrayIndexOutOfBoundsException.class,
            ArrayStoreException.class,
            ClassCastException.class,
            IllegalMonitorStateException.class,
            NegativeArraySizeException.class,
            NullPointerException.class);

    /** How many causes are examined. Causes can form a cycle. */
    private static final int MAX_CAUSES = 16;

    private Messages() {}

    /** The message of an exception; null if the JDK may have written it. */
    static String of(Throwable exception) {
        Throwable each = exception;
        for (int i = 0; i < MAX_CAUSES && !isFromJdk(each); i++) {
            Throwable cause = each.getCause();
            if (cause == null || !isCopied(each.getMessage(), cause)) {
                return exception.getMessage();
            }
            each = cause;
        }
        return null;
    }

    /** As in {@code new X(cause)} and {@code new X(cause.getMessage(), cause)}. */
    private static boolean isCopied(String message, Throwable cause) {
        return message != null && (message.equals(cause.toString()) || message.equals(cause.getMessage()));
    }

    private static boolean isFromJdk(Throwable exception) {
        Class<?> type = exception.getClass();
        if (!isJdk(type.getModule().getName())) {
            return false;
        } else if (IMPLICIT.contains(type) || composesItsMessage(type)) {
            return true;
        }
        StackTraceElement[] trace = exception.getStackTrace();
        return trace.length == 0 || isJdk(trace[0].getModuleName());
    }

    private static boolean isJdk(String module) {
        return module != null && (module.startsWith("java.") || module.startsWith("jdk."));
    }

    private static boolean composesItsMessage(Class<?> type) {
        try {
            return type.getMethod("getMessage").getDeclaringClass() != Throwable.class;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("every exception has a message", e);
        }
    }

    /** Without stack traces this replica would drop messages that the others send. */
    public static void requireStackTraces(Method method) {
        if (method.getExceptionTypes().length > 0 && new Exception().getStackTrace().length == 0) {
            throw new UnfitException(method.getDeclaringClass().getSimpleName() + "." + method.getName()
                    + " declares exceptions, and replicas need stack traces to agree on their messages: start the JVM"
                    + " without -XX:-StackTraceInThrowable");
        }
    }
}
