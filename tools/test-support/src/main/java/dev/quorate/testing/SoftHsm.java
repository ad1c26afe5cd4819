package dev.quorate.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;

/** A PKCS#11 token that is private to a test. The test is skipped unless an {@link SshAgent} can use the token's Ed25519 keys. */
public final class SoftHsm {
    public static final String PIN = "123456";

    private static final Pattern OPENSSH_BEFORE_10_1 = Pattern.compile("OpenSSH_(\\d\\.|10\\.0)");

    private final Path module;
    private final Map<String, String> environment;
    private int keys;

    private SoftHsm(Path module, Map<String, String> environment) {
        this.module = module;
        this.environment = Map.copyOf(environment);
    }

    /** Creates an empty token in {@code folder}. */
    public static SoftHsm create(Path folder) throws IOException {
        String version = Programs.run(new ProcessBuilder(Programs.find("ssh", "conda-forge's openssh"), "-V"));
        Assumptions.assumeFalse(
                OPENSSH_BEFORE_10_1.matcher(version).find(),
                "OpenSSH 10.1 or later is not installed: put conda-forge's openssh first on the PATH");
        Programs.find("pkcs11-tool", "opensc");
        String tool = Programs.find("softhsm2-util", "softhsm2");
        Path module = Path.of(tool)
                .toRealPath()
                .resolveSibling("../lib/softhsm/libsofthsm2.so")
                .normalize();
        Assumptions.assumeTrue(Files.exists(module), module + " is not installed: install softhsm2");

        Path tokens = Files.createDirectories(folder.toAbsolutePath().resolve("tokens"));
        Path settings =
                Files.writeString(tokens.resolveSibling("softhsm2.conf"), "directories.tokendir = " + tokens + "\n");
        Map<String, String> environment = new HashMap<>(SshAgent.answerPrompts(folder, PIN));
        environment.put("SOFTHSM2_CONF", settings.toString());
        SoftHsm token = new SoftHsm(module, environment);
        token.run(tool, "--init-token", "--free", "--label=test", "--pin=" + PIN, "--so-pin=" + PIN);
        return token;
    }

    /** The PKCS#11 library, which may be a symbolic link. */
    public Path module() {
        return module;
    }

    /** The variables with which programs find this token, and OpenSSH gets its PIN. */
    public Map<String, String> environment() {
        return environment;
    }

    /** Generates an Ed25519 key that cannot leave the token. */
    public void newKey(String label) throws IOException {
        keys++;
        String made = run(
                "pkcs11-tool",
                "--module=" + module,
                "--pin=" + PIN,
                "--keypairgen",
                "--key-type=EC:edwards25519",
                "--id=%02x".formatted(keys),
                "--label=" + label);
        if (!made.contains("never extractable")) {
            throw new IOException("the key can leave the token: " + made);
        }
    }

    private String run(String... words) throws IOException {
        ProcessBuilder command = new ProcessBuilder(words);
        command.environment().putAll(environment);
        return Programs.run(command);
    }
}
