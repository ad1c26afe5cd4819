package dev.quorate.junit.ports;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortsTest {
    @Test
    void aLongRunOfClustersReusesItsPortsButNotAtOnce() {
        List<Integer> ports = new ArrayList<>();
        for (int cluster = 0; cluster < 300; cluster++) {
            List<Integer> own = Ports.next(4);
            ports.addAll(own);
            Ports.release(own);
        }
        assertThat(ports.subList(0, 400)).doesNotHaveDuplicates();
        assertThat(ports.stream().distinct().count()).isLessThan(600);
    }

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
