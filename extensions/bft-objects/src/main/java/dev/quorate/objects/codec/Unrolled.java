package dev.quorate.objects.codec;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.List;

/**
 * Steps that run one after the other, as in a loop. But the JVM compiles each such list by itself, and treats what its lambdas have
 * captured as constants. So it can inline the accessor and the codec of each of a record's components.
 */
final class Unrolled<A, B> {
    private static final MethodType TYPE = MethodType.methodType(void.class, Object.class, Object.class);
    private static final MethodHandle RUN = findRun();

    @FunctionalInterface
    interface Step<A, B> {
        void run(A first, B second) throws IOException;
    }

    private final MethodHandle all;

    Unrolled(List<Step<A, B>> steps) {
        MethodHandle later = MethodHandles.empty(TYPE);
        for (Step<A, B> step : steps.reversed()) {
            later = MethodHandles.foldArguments(later, RUN.bindTo(step));
        }
        all = later;
    }

    private static MethodHandle findRun() {
        try {
            return MethodHandles.lookup().findVirtual(Step.class, "run", TYPE);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Step has this method", e);
        }
    }

    void run(A first, B second) throws IOException {
        try {
            all.invokeExact((Object) first, (Object) second);
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("a step throws no other checked exception", e);
        }
    }
}
