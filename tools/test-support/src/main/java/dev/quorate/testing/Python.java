package dev.quorate.testing;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/** Finds a Python for a test. The first one on the path often lacks the packages of the system's. */
public final class Python {
    private Python() {}

    /** The command of a Python that can import these modules. Skips the test if there is none. */
    public static String with(String modules) throws InterruptedException {
        for (String command : List.of("python3", "/usr/bin/python3")) {
            try {
                if (new ProcessBuilder(command, "-c", "import " + modules)
                                .start()
                                .waitFor()
                        == 0) {
                    return command;
                }
            } catch (IOException notInstalled) {
                // The next one may be.
            }
        }
        return Assumptions.abort("python3 with " + modules + " is not installed");
    }
}
