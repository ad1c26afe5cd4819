package dev.quorate.core.check;

import java.util.List;
import java.util.stream.Stream;

/**
 * Says which classes the search does not enter.
 *
 * @param vouched the classes and packages for which the user vouches
 */
record Trust(List<String> vouched) {
    static final String PROPERTY = "quorate.vouchFor";

    private static final List<String> QUORATE =
            List.of("dev.quorate.core", "dev.quorate.crypto", "dev.quorate.objects", "dev.quorate.simulator");

    private static final List<String> LOGGING =
            List.of("org.slf4j", "java.lang.System$Logger", "org.apache.logging.log4j", "org.apache.commons.logging");

    private static final List<String> METRICS = List.of("io.micrometer");
    private static final List<String> KOTLIN = List.of("kotlin");

    /** These parts of Kotlin's runtime are its way to the machine, so they are searched like the user's code. */
    private static final List<String> KOTLIN_PLATFORM =
            List.of("kotlin.concurrent", "kotlin.io", "kotlin.random", "kotlin.system", "kotlin.time", "kotlin.uuid");

    static Trust fromProperty() {
        return new Trust(Stream.of(System.getProperty(PROPERTY, "").split(","))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList());
    }

    boolean covers(Class<?> type) {
        return isOfJdk(type)
                || isOfQuorate(type)
                || isOfLogging(type)
                || isOfMetrics(type)
                || (isIn(KOTLIN, type) && !isIn(KOTLIN_PLATFORM, type))
                || isIn(vouched, type);
    }

    @SuppressWarnings("ReferenceEquality") // Class loaders have only their identity.
    static boolean isOfJdk(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return type.isArray() || loader == null || loader == ClassLoader.getPlatformClassLoader();
    }

    static boolean isOfQuorate(Class<?> type) {
        return isIn(QUORATE, type);
    }

    static boolean isOfLogging(Class<?> type) {
        return isIn(LOGGING, type) || "java.logging".equals(type.getModule().getName());
    }

    static boolean isOfMetrics(Class<?> type) {
        return isIn(METRICS, type);
    }

    private static boolean isIn(List<String> scopes, Class<?> type) {
        String name = type.getName();
        for (String scope : scopes) {
            if (name.startsWith(scope)
                    && (name.length() == scope.length() || ".$".indexOf(name.charAt(scope.length())) >= 0)) {
                return true;
            }
        }
        return false;
    }
}
