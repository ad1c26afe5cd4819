package dev.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortsTest {
    /** A second copy of the class shares nothing with the first but the machine, like that of another build. */
    @Test
    void twoBuildsNeverGetTheSamePort() throws Exception {
        URL classes = Ports.class.getProtectionDomain().getCodeSource().getLocation();
        try (URLClassLoader otherBuild = new URLClassLoader(new URL[] {classes}, null)) {
            Class<?> other = otherBuild.loadClass(Ports.class.getName());
            List<Object> ports = new ArrayList<>();
            for (int i = 0; i < 120; i++) {
                ports.add(Ports.next());
                ports.add(other.getMethod("next").invoke(null));
            }
            assertThat(ports).doesNotHaveDuplicates();
        }
    }
}
