package dev.quorate.simulator.determinism;

import java.io.Serializable;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Names the method behind a lambda or method reference, whose own class exists only in the JVM that created it. */
record LambdaCode(List<Class<?>> interfaces, Class<?> owner, String name, List<Class<?>> parameters)
        implements Serializable {
    private static final String CONSTRUCTOR = "<init>";

    /** A lambda's class calls only its target, {@code Object}'s constructor, and boxing conversions. */
    static LambdaCode of(Class<?> lambda) throws ReflectiveOperationException {
        List<Executable> called = new ArrayList<>(JdkInternals.methodsCalledBy(lambda));
        if (called.size() > 1) {
            called.remove(Object.class.getConstructor());
        }
        if (called.size() > 1) {
            called.removeIf(LambdaCode::isBoxing);
        }
        if (called.size() != 1) {
            throw new NoSuchMethodException("the target of " + lambda.getName());
        }
        Executable target = called.get(0);
        return new LambdaCode(
                List.of(lambda.getInterfaces()),
                target.getDeclaringClass(),
                target instanceof Method ? target.getName() : CONSTRUCTOR,
                List.of(target.getParameterTypes()));
    }

    private static boolean isBoxing(Executable method) {
        Class<?> owner = method.getDeclaringClass();
        return (owner == Number.class || MethodType.methodType(owner).hasWrappers())
                && method.getName().matches("valueOf|[a-z]+Value");
    }

    /** Creates an equivalent of the lambda. The caller may fill {@code captured} later, since its values may refer to the lambda. */
    Object instantiate(List<Object> captured) throws ReflectiveOperationException {
        MethodHandles.Lookup lookup = JdkInternals.lookup();
        Class<?>[] types = parameters.toArray(new Class<?>[0]);
        MethodHandle target = name.equals(CONSTRUCTOR)
                ? lookup.unreflectConstructor(owner.getDeclaredConstructor(types))
                : lookup.unreflect(ClockAgent.providerOf(owner, name).getDeclaredMethod(name, types));
        InvocationHandler handler = (proxy, method, given) -> {
            boolean isInherited = !Modifier.isAbstract(method.getModifiers());
            MethodHandle code = isInherited ? lookup.unreflectSpecial(method, method.getDeclaringClass()) : target;
            List<Object> arguments = new ArrayList<>(isInherited ? List.of(proxy) : captured);
            if (given != null) {
                Collections.addAll(arguments, given);
            }
            return code.asFixedArity()
                    .asType(code.type().changeReturnType(method.getReturnType()))
                    .invokeWithArguments(arguments);
        };
        return Proxy.newProxyInstance(LambdaCode.class.getClassLoader(), interfaces.toArray(new Class<?>[0]), handler);
    }
}
