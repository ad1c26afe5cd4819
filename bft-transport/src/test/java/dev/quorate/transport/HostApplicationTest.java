package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.MessageLite;
import dev.quorate.core.runtime.RuntimeProvider;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import java.net.URL;
import java.net.URLClassLoader;
import java.security.Security;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** What the application around a replica or a client has done to the Java platform and to the class path. */
@Isolated("it changes the list of security providers")
class HostApplicationTest {
    /** The platform's TLS does not take keys of Bouncy Castle, which some applications put first. */
    @Test
    void channelsStandWithBouncyCastleFirstInTheListOfProviders() throws Exception {
        BouncyCastleProvider first = new BouncyCastleProvider();
        assertThat(Security.insertProviderAt(first, 1)).isEqualTo(1);
        try (TestCluster cluster = TestCluster.of(Counter::new).replicas(1).open()) {
            assertThat(Counter.sum(cluster.client(0).invoke(Counter.add(1)).join()))
                    .isEqualTo(1);
        } finally {
            Security.removeProvider(first.getName());
        }
    }

    /** An application pins an older protobuf, which lacks a class. This is said at the start, not at the first message. */
    @Test
    void aProtobufThatIsTooOldIsNamedAtTheStart() throws Exception {
        try (URLClassLoader application = new WithOldProtobuf()) {
            Class<?> provider = application.loadClass(RuntimeProvider.class.getName());
            assertThatThrownBy(() -> provider.getMethod("find").invoke(null))
                    .cause()
                    .hasMessageContaining("protobuf-java")
                    .hasMessageContaining("too old");
        }
    }

    /** Has the core and protobuf once more, and shares the rest. */
    private static final class WithOldProtobuf extends URLClassLoader {
        private static final String PROTOBUF = "com.google.protobuf.";

        WithOldProtobuf() {
            super(
                    new URL[] {location(RuntimeProvider.class), location(MessageLite.class)},
                    HostApplicationTest.class.getClassLoader());
        }

        private static URL location(Class<?> type) {
            return type.getProtectionDomain().getCodeSource().getLocation();
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.equals(PROTOBUF + "RuntimeVersion")) {
                throw new ClassNotFoundException(name);
            }
            if (!name.startsWith(PROTOBUF) && !name.startsWith("dev.quorate.core.")) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }
        }
    }
}
