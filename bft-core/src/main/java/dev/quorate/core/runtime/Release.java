package dev.quorate.core.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

/** Which release of Quorate this is. */
public final class Release {
    private static final String UNKNOWN = "unknown";

    private Release() {}

    /** Returns {@code unknown} outside a jar. It ignores the manifest, which is the application's if its jar contains Quorate. */
    public static String number() {
        try (InputStream in =
                Release.class.getResourceAsStream("/META-INF/maven/dev.quorate/bft-core/pom.properties")) {
            Properties build = new Properties();
            if (in != null) {
                build.load(in);
            }
            return build.getProperty("version", UNKNOWN);
        } catch (IOException e) {
            return UNKNOWN;
        }
    }
}
