package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Programs;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.invoke.MethodType;
import java.lang.reflect.Executable;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Looks up each method and field of a library that Quorate's classes refer to, as Java would when it first runs that code. */
final class Linkage {
    private static final String LIBRARIES =
            "(com.google.protobuf|dev.quorate.core.wire.proto|org.bouncycastle|io.netty|com.fasterxml|io.micrometer).*";

    private Linkage() {}

    /** The references that this class path does not satisfy. */
    static Set<String> missingOn(List<Path> classPath) throws IOException, ClassNotFoundException {
        Map<String, Set<String>> references = new TreeMap<>();
        for (Path module : Sources.modules().values()) {
            Path classes = module.resolve("target/classes/dev");
            if (Files.isDirectory(classes) && !module.endsWith("benchmark")) {
                for (Path file : Programs.filesIn(classes)) {
                    if (file.toString().endsWith(".class")) {
                        collect(ClassFile.of().parse(file), references);
                    }
                }
            }
        }
        assertThat(references).containsKey("io.netty.channel.Channel");
        List<URL> urls = new ArrayList<>();
        for (Path entry : classPath) {
            urls.add(entry.toUri().toURL());
        }
        Set<String> missing = new TreeSet<>();
        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            for (Map.Entry<String, Set<String>> owner : references.entrySet()) {
                Stream.of(loader.loadClass(owner.getKey()), Object.class)
                        .flatMap(Linkage::members)
                        .forEach(owner.getValue()::remove);
                owner.getValue().forEach(member -> missing.add(owner.getKey() + "." + member));
            }
        }
        return missing;
    }

    private static void collect(ClassModel type, Map<String, Set<String>> references) {
        for (PoolEntry entry : type.constantPool()) {
            if (entry instanceof MemberRefEntry member
                    && member.owner().asInternalName().matches(LIBRARIES)) {
                references
                        .computeIfAbsent(member.owner().asInternalName().replace('/', '.'), owner -> new TreeSet<>())
                        .add(member.name().stringValue() + member.type().stringValue());
            }
        }
    }

    private static String descriptor(Class<?> result, Executable code) {
        return MethodType.methodType(result, code.getParameterTypes()).descriptorString();
    }

    private static Stream<String> members(Class<?> type) {
        return Stream.of(
                        Stream.of(type.getDeclaredFields())
                                .map(each -> each.getName() + each.getType().descriptorString()),
                        Stream.of(type.getDeclaredMethods())
                                .map(each -> each.getName() + descriptor(each.getReturnType(), each)),
                        Stream.of(type.getDeclaredConstructors()).map(each -> "<init>" + descriptor(void.class, each)),
                        Stream.of(type.getInterfaces()).flatMap(Linkage::members),
                        Stream.ofNullable(type.getSuperclass()).flatMap(Linkage::members))
                .flatMap(members -> members);
    }
}
