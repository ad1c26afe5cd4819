package dev.quorate.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crypto.plugin.Plugins;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class PluginsTest {
    /** As if called from a thread whose context class loader is {@code context}. */
    private static List<Class<?>> found(ClassLoader context) {
        return in(
                context,
                () -> Plugins.of(SignatureScheme.class)
                        .<Class<?>>map(Object::getClass)
                        .toList());
    }

    private static <T> T in(ClassLoader context, Supplier<T> call) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(context);
        try {
            return call.get();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /** A thread of the common pool has the system's class loader, which does not see the jars of a web application. */
    @Test
    void aThreadThatDoesNotSeeTheJarsFindsTheSame() {
        assertThat(found(ClassLoader.getPlatformClassLoader()))
                .isNotEmpty()
                .doesNotHaveDuplicates()
                .isEqualTo(found(PluginsTest.class.getClassLoader()));
        assertThat(found(null)).isNotEmpty();
    }

    /** Two applications in one server each have a copy of this library, and a thread of one calls the other. */
    @Test
    void whatBelongsToAnotherCopyIsLeftAlone() throws Exception {
        URL[] copy = {
            SignatureScheme.class.getProtectionDomain().getCodeSource().getLocation(),
            JdkEd25519.class.getProtectionDomain().getCodeSource().getLocation()
        };
        try (URLClassLoader other = new URLClassLoader(copy, ClassLoader.getPlatformClassLoader())) {
            assertThat(other.loadClass(SignatureScheme.class.getName())).isNotEqualTo(SignatureScheme.class);
            assertThat(found(other)).isEqualTo(found(PluginsTest.class.getClassLoader()));
        }
    }
}
