package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Programs;
import java.io.IOException;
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
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Type;

/** Looks up each method and field of a library that Quorate's classes refer to, as Java would when it first runs that code. */
final class Linkage {
    private static final String LIBRARIES =
            "(com.google.protobuf|dev.quorate.core.wire.proto|org.bouncycastle|io.netty|com.fasterxml|io.micrometer).*";
    /** The tags of references to fields, methods and interface methods (JVMS, section 4.4). */
    private static final Set<Integer> REFERENCES = Set.of(9, 10, 11);

    private Linkage() {}

    /** The references that this class path does not satisfy. */
    static Set<String> missingOn(List<Path> classPath) throws IOException, ClassNotFoundException {
        Map<String, Set<String>> references = new TreeMap<>();
        for (Path module : Sources.modules().values()) {
            Path classes = module.resolve("target/classes/dev");
            if (Files.isDirectory(classes) && !module.endsWith("bft-benchmark")) {
                for (Path file : Programs.filesIn(classes)) {
                    if (file.toString().endsWith(".class")) {
                        collect(new ClassReader(Files.readAllBytes(file)), references);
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

    private static void collect(ClassReader reader, Map<String, Set<String>> references) {
        char[] buffer = new char[reader.getMaxStringLength()];
        for (int item = 1; item < reader.getItemCount(); item++) {
            int at = reader.getItem(item);
            if (at > 0
                    && REFERENCES.contains(reader.readByte(at - 1))
                    && reader.readClass(at, buffer).matches(LIBRARIES)) {
                int nameAndType = reader.getItem(reader.readUnsignedShort(at + 2));
                references
                        .computeIfAbsent(reader.readClass(at, buffer).replace('/', '.'), owner -> new TreeSet<>())
                        .add(reader.readUTF8(nameAndType, buffer) + reader.readUTF8(nameAndType + 2, buffer));
            }
        }
    }

    private static Stream<String> members(Class<?> type) {
        return Stream.of(
                        Stream.of(type.getDeclaredFields())
                                .map(each -> each.getName() + Type.getDescriptor(each.getType())),
                        Stream.of(type.getDeclaredMethods())
                                .map(each -> each.getName() + Type.getMethodDescriptor(each)),
                        Stream.of(type.getDeclaredConstructors())
                                .map(each -> "<init>" + Type.getConstructorDescriptor(each)),
                        Stream.of(type.getInterfaces()).flatMap(Linkage::members),
                        Stream.ofNullable(type.getSuperclass()).flatMap(Linkage::members))
                .flatMap(members -> members);
    }
}
