package dev.quorate.core.check;

import java.lang.classfile.Annotation;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.RuntimeVisibleAnnotationsAttribute;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Finds classes and their members as the JVM links them. A class that cannot be loaded cannot run either, so it is skipped. */
final class Classes {
    record Signature(String name, String descriptor) {
        static Signature of(Executable code) {
            Class<?> result = code instanceof Method method ? method.getReturnType() : void.class;
            return new Signature(
                    code instanceof Method ? code.getName() : ConstantDescs.INIT_NAME,
                    MethodType.methodType(result, code.getParameterTypes()).descriptorString());
        }
    }

    /** The method that a call runs. Its code is empty if its class is trusted. */
    record Target(Class<?> owner, Optional<Code> code) {}

    private final Trust trust;
    private final Map<Class<?>, Optional<ClassModel>> files = new HashMap<>();
    private final Map<Class<?>, Set<Signature>> declared = new HashMap<>();
    private final Map<Class<?>, List<Field>> fields = new HashMap<>();

    Classes(Trust trust) {
        this.trust = trust;
    }

    boolean isTrusted(Class<?> type) {
        return trust.covers(type);
    }

    /** Loads a class that another one names, without initialising it. Empty for a primitive type. */
    static Optional<Class<?>> load(ClassDesc type, Class<?> from) {
        String descriptor = type.descriptorString();
        String name = type.isClassOrInterface() ? descriptor.substring(1, descriptor.length() - 1) : descriptor;
        try {
            return type.isPrimitive()
                    ? Optional.empty()
                    : Optional.of(Class.forName(name.replace('/', '.'), false, from.getClassLoader()));
        } catch (ClassNotFoundException | LinkageError e) {
            return Optional.empty();
        }
    }

    /** The class and its superclasses, and then their interfaces, nearest first. */
    static SequencedSet<Class<?>> withSupertypes(Class<?> type) {
        List<Class<?>> all = new ArrayList<>();
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            all.add(each);
        }
        for (int i = 0; i < all.size(); i++) {
            all.addAll(List.of(all.get(i).getInterfaces()));
        }
        all.add(Object.class);
        return new LinkedHashSet<>(all);
    }

    /** Coverage agents and compilers keep their own state in such members. */
    static boolean isOfTool(String member) {
        return member.startsWith("$jacoco") || member.startsWith("$SWITCH_TABLE$");
    }

    /** Empty if the method is abstract, or its class has no class file. */
    Optional<Target> resolve(Class<?> type, Signature wanted) {
        for (Class<?> each : withSupertypes(type)) {
            if (isTrusted(each)) {
                if (signatures(each).contains(wanted)) {
                    return Optional.of(new Target(each, Optional.empty()));
                }
            } else if (file(each).isEmpty()) {
                break;
            } else {
                for (Code code : methods(each)) {
                    if (has(code.model(), wanted) && !code.is(AccessFlag.ABSTRACT)) {
                        return Optional.of(new Target(each, Optional.of(code)));
                    }
                }
            }
        }
        return Optional.empty();
    }

    private static boolean has(MethodModel method, Signature signature) {
        return method.methodName().equalsString(signature.name())
                && method.methodType().equalsString(signature.descriptor());
    }

    List<Code> methods(Class<?> type) {
        List<Code> methods = new ArrayList<>();
        for (MethodModel method : file(type).map(ClassModel::methods).orElse(List.of())) {
            methods.add(new Code(type, method));
        }
        return methods;
    }

    private Optional<ClassModel> file(Class<?> type) {
        return files.computeIfAbsent(type, _ -> {
            Optional<ClassModel> file =
                    ClassFiles.read(type.getClassLoader(), type.getName().replace('.', '/'));
            if (file.isEmpty()) {
                LoggerFactory.getLogger(ServiceCheck.class)
                        .warn("{} has no class file, so its code is not checked for determinism", type.getName());
            }
            return file;
        });
    }

    /** The methods that a type declares for its subtypes and callers, in a fixed order. */
    Set<Signature> signatures(Class<?> type) {
        return declared.computeIfAbsent(type, _ -> {
            List<Signature> all = new ArrayList<>();
            try {
                for (Method method : type.getDeclaredMethods()) {
                    if (!Modifier.isPrivate(method.getModifiers())) {
                        all.add(Signature.of(method));
                    }
                }
            } catch (LinkageError e) {
                // One of its methods names a class of an optional dependency.
            }
            all.sort(Comparator.comparing(Signature::name).thenComparing(Signature::descriptor));
            return new LinkedHashSet<>(all);
        });
    }

    /** The fields that a class declares or inherits, but not those of the JDK. */
    List<Field> fields(Class<?> type) {
        return fields.computeIfAbsent(type, _ -> {
            try {
                return withSupertypes(type).stream()
                        .filter(each -> !Trust.isOfJdk(each))
                        .flatMap(each -> Stream.of(each.getDeclaredFields()))
                        .filter(field -> !isOfTool(field.getName()))
                        .toList();
            } catch (LinkageError e) {
                return List.of();
            }
        });
    }

    Optional<Field> field(Class<?> type, String name) {
        for (Field field : fields(type)) {
            if (field.getName().equals(name)) {
                return Optional.of(field);
            }
        }
        return Optional.empty();
    }

    /** Whether {@code @LocalEffectsOnly} marks the method, or a class around it. */
    boolean isExempt(Code code) {
        return isMarked(code.model()) || isExempt(code.owner());
    }

    private boolean isExempt(Class<?> type) {
        try {
            return type != null
                    && (file(type).filter(Classes::isMarked).isPresent() || isExempt(type.getEnclosingClass()));
        } catch (LinkageError e) {
            return false; // A shrunk jar may lack the class around it.
        }
    }

    /** Any package will do, so a byte-level service need not depend on the module of replicated objects. */
    private static boolean isMarked(AttributedElement element) {
        for (RuntimeVisibleAnnotationsAttribute attribute :
                element.findAttributes(Attributes.runtimeVisibleAnnotations())) {
            for (Annotation annotation : attribute.annotations()) {
                if (annotation.classSymbol().displayName().matches("(.*\\$)?LocalEffectsOnly")) {
                    return true;
                }
            }
        }
        return false;
    }
}
