package dev.quorate.usig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class EarlierProviderTest {
    @TempDir
    private Path jar;

    /** Compiles a provider against an interface that does not demand {@code mayFollow}. */
    private void compile() throws IOException {
        Path earlier = Files.writeString(
                jar.resolve("UsigProvider.java"),
                "package dev.quorate.usig; public interface UsigProvider { String name(); }");
        Path provider = Files.writeString(
                jar.resolve("Old.java"),
                "public class Old implements dev.quorate.usig.UsigProvider { public String name() { return \"old\"; } }");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-d",
                                jar.toString(),
                                earlier.toString(),
                                provider.toString()))
                .isZero();
        Files.writeString(
                Files.createDirectories(jar.resolve("META-INF/services")).resolve(UsigProvider.class.getName()), "Old");
    }

    @Test
    void aProviderWithoutMayFollowIsRefusedAndDisturbsNoOther() throws IOException {
        compile();
        ClassLoader usual = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, usual)) {
            Thread.currentThread().setContextClassLoader(loader);

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> UsigProvider.named("old"))
                    .withMessageContaining("Old must implement mayFollow");
            assertThat(UsigProvider.named("hmac").name()).isEqualTo("hmac");
        } finally {
            Thread.currentThread().setContextClassLoader(usual);
        }
    }
}
