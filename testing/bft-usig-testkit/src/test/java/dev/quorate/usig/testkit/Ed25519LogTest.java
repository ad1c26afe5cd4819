package dev.quorate.usig.testkit;

import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.software.Ed25519UsigProvider;
import java.util.Map;
import org.junit.jupiter.api.Tag;

@Tag("long")
class Ed25519LogTest extends UsigContract {
    @Override
    protected UsigProvider provider() {
        return new Ed25519UsigProvider();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("counter", "log");
    }
}
