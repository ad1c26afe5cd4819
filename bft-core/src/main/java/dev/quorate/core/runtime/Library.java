package dev.quorate.core.runtime;

import dev.quorate.core.ConfigException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * A library whose version is chosen by the application or its framework. An outdated version would fail much later, on
 * an arbitrary thread, with a {@link LinkageError}. The required libraries are therefore checked at startup, and the
 * error names the version to set. Thread-safe.
 *
 * <p>The check looks for classes and methods, because a shaded jar loses the versions in its libraries' manifests.
 */
@SuppressWarnings("ImmutableEnumChecker") // List.of makes an immutable list.
public enum Library {
    /** Generated code refuses an older library when it is initialised. */
    PROTOBUF(
            "com.google.protobuf:protobuf-java",
            "4.31.1",
            "4.36.2",
            "protobuf-java.version",
            List.of(
                    "dev.quorate.core.wire.proto.Wire$Envelope",
                    "com.google.protobuf.Descriptors$FileDescriptor#resolveAllFeaturesImmutable")),
    BOUNCY_CASTLE(
            "org.bouncycastle:*",
            "1.84",
            "1.87",
            "",
            List.of("org.bouncycastle.math.ec.rfc7748.X25519Field#decode255")),
    SLF4J("org.slf4j:*", "2.0", "2.0.20", "slf4j.version", List.of("org.slf4j.Logger#atLevel")),
    NETTY(
            "io.netty:*",
            "4.2",
            "4.2.22.Final",
            "netty.version",
            List.of(
                    "io.netty.channel.MultiThreadIoEventLoopGroup",
                    "io.netty.util.concurrent.EventExecutor#isSuspended"),
            "io.netty.util.ReferenceCounted",
            "io.netty.buffer.ByteBuf",
            "io.netty.channel.Channel",
            "io.netty.resolver.AddressResolver",
            "io.netty.handler.codec.DecoderException",
            "io.netty.handler.ssl.SslContext",
            "io.netty.handler.codec.http.HttpMethod"),
    JACKSON(
            "tools.jackson.core:*",
            "3.1",
            "3.3.0",
            "jackson-bom.version",
            // The second fails to initialise with old annotations, which Jackson 2 and 3 share.
            List.of(
                    "tools.jackson.core.JsonParser#readString",
                    "tools.jackson.databind.introspect.JacksonAnnotationIntrospector"),
            "tools.jackson.core.JsonParser",
            "tools.jackson.databind.JavaType"),
    MICROMETER(
            "io.micrometer:*",
            "1.13",
            "1.18.1",
            "micrometer.version",
            List.of("io.micrometer.prometheusmetrics.PrometheusMeterRegistry"),
            "io.micrometer.core.instrument.MeterRegistry",
            "io.micrometer.prometheusmetrics.PrometheusConfig");

    private static final Set<Library> WARNED_OF = Collections.synchronizedSet(EnumSet.noneOf(Library.class));

    private final String artifacts;
    private final String oldest;
    private final String tested;
    private final String springProperty;
    private final List<String> markers;
    private final List<String> classOfEachJar;

    /**
     * Describes a library.
     *
     * @param springProperty sets the version in Spring Boot 4; empty if Spring Boot chooses none
     * @param markers each a {@code Class} or {@code Class#method} that older versions lack. Only a method reveals an old copy
     *     that is on the class path before a new one
     * @param classOfEachJar empty if the library is one jar, or its packages state no version
     */
    Library(
            String artifacts,
            String oldest,
            String tested,
            String springProperty,
            List<String> markers,
            String... classOfEachJar) {
        this.artifacts = artifacts;
        this.oldest = oldest;
        this.tested = tested;
        this.springProperty = springProperty;
        this.markers = markers;
        this.classOfEachJar = List.of(classOfEachJar);
    }

    /** Throws a {@link ConfigException} naming any of the given modules that this Java runtime lacks. */
    public static void requireModules(String... modules) {
        List<String> missing = Stream.of(modules)
                .filter(module -> ModuleLayer.boot().findModule(module).isEmpty())
                .toList();
        if (!missing.isEmpty()) {
            throw new ConfigException("this Java runtime lacks modules that Quorate needs: pass --add-modules "
                    + String.join(",", missing) + " to jlink or java, or use a full runtime");
        }
    }

    /**
     * Throws a {@link ConfigException} if a jar of this library is too old. Warns once if its jars have different
     * versions.
     *
     * @param loader the class loader of the code that uses the library
     */
    public void require(ClassLoader loader) {
        // Read these before the markers: a package split across two jars takes the version of the first class loaded.
        List<String> versions = classOfEachJar.stream()
                .flatMap(each -> versionOf(each, loader))
                .distinct()
                .toList();
        try {
            for (String marker : markers) {
                find(marker, loader);
            }
        } catch (ReflectiveOperationException | LinkageError e) {
            throw new ConfigException(advice("is too old or incomplete"), e);
        }

        if (versions.size() > 1) {
            String mixed = advice("mixes the versions " + String.join(" and ", versions));
            if (versions.stream().anyMatch(version -> Arrays.compare(numbers(version), numbers(oldest)) < 0)) {
                throw new ConfigException(mixed);
            } else if (WARNED_OF.add(this)) {
                LoggerFactory.getLogger(Library.class).warn(mixed);
            }
        }
    }

    private static void find(String marker, ClassLoader loader) throws ReflectiveOperationException {
        String[] name = marker.split("#", 2);
        Class<?> type = Class.forName(name[0], true, loader);
        if (name.length == 2
                && Stream.of(type.getMethods()).map(Method::getName).noneMatch(name[1]::equals)) {
            throw new NoSuchMethodException(marker);
        }
    }

    /** In a shaded jar, a package has the application's manifest, whose version says nothing about the library. */
    private Stream<String> versionOf(String className, ClassLoader loader) {
        try {
            Package jar = Class.forName(className, false, loader).getPackage();
            String title = String.valueOf(jar.getImplementationTitle()).toUpperCase(Locale.ROOT);
            return title.contains(name()) ? Stream.ofNullable(jar.getImplementationVersion()) : Stream.empty();
        } catch (ClassNotFoundException | LinkageError e) {
            return Stream.empty(); // Not every program needs every jar.
        }
    }

    private static int[] numbers(String version) {
        return Pattern.compile("\\d{1,9}")
                .matcher(version)
                .results()
                .mapToInt(number -> Integer.parseInt(number.group()))
                .toArray();
    }

    private String advice(String finding) {
        return "Quorate needs " + artifacts + " " + oldest + " or newer, and this application's copy " + finding
                + ": set the version to " + tested + " in your build"
                + (springProperty.isEmpty() ? "" : " (with Spring Boot, by the property " + springProperty + ")");
    }
}
