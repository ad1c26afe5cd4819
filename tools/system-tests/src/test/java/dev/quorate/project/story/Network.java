package dev.quorate.project.story;

import dev.quorate.junit.ports.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Where the parties' machines are. */
interface Network extends AutoCloseable {
    /** A new address on a party's machine. */
    String address(int party);

    /** What precedes a command that runs on that machine. */
    List<String> enter(int party);

    @Override
    default void close() throws IOException {}

    /** All on this machine. */
    final class Loopback implements Network {
        @Override
        public String address(int party) {
            return Ports.address();
        }

        @Override
        public List<String> enter(int party) {
            return List.of();
        }
    }

    /** A network namespace for each party, and one for the bridge or router between them. Nothing leads out of these. */
    final class Namespaces implements Network {
        private final String prefix = "quorate-" + ProcessHandle.current().pid() + "-";
        private final List<String> made = new ArrayList<>();
        private Router router;

        /** Whether this process may make namespaces. */
        static boolean areAvailable() {
            try (Namespaces probe = new Namespaces()) {
                probe.add("probe");
                return true;
            } catch (IOException e) {
                return false;
            }
        }

        void connect(int parties) throws IOException {
            String hub = add("hub");
            ip("-n " + hub + " link add hub up type bridge");
            for (int party = 0; party < parties; party++) {
                String machine = add(String.valueOf(party));
                ip("-n " + hub + " link add port" + party + " up master hub type veth peer name eth0 netns " + machine);
                bringUp(party, "eth0");
            }
        }

        /** Connects the parties through a router, which is closed with this network. */
        Router connect(int parties, Duration delay, double loss) throws IOException, InterruptedException {
            String hub = add("hub");
            router = new Router(List.of("ip", "netns", "exec", hub), parties, delay, loss);
            for (int party = 0; party < parties; party++) {
                ip("-n " + hub + " link set port" + party + " netns " + add(String.valueOf(party)));
                bringUp(party, "port" + party);
            }
            return router;
        }

        private void bringUp(int party, String device) throws IOException {
            String machine = prefix + party;
            ip("-n " + machine + " address add " + host(party) + "/24 dev " + device);
            ip("-n " + machine + " link set " + device + " up");
            ip("-n " + machine + " link set lo up");
        }

        private String add(String name) throws IOException {
            ip("netns add " + prefix + name);
            made.add(prefix + name);
            return prefix + name;
        }

        private static String host(int party) {
            return "192.0.2." + (party + 1);
        }

        @Override
        public String address(int party) {
            return host(party) + ":17000";
        }

        @Override
        public List<String> enter(int party) {
            return List.of("ip", "netns", "exec", prefix + party);
        }

        @Override
        public void close() throws IOException {
            if (router != null) {
                router.close();
            }
            for (String namespace : made) {
                ip("netns delete " + namespace);
            }
        }

        private static void ip(String arguments) throws IOException {
            Process ip = new ProcessBuilder(("ip " + arguments).split(" ", -1))
                    .redirectErrorStream(true)
                    .start();
            String output = new String(ip.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (ip.onExit().join().exitValue() != 0) {
                throw new IOException("ip " + arguments + ": " + output);
            }
        }
    }
}
