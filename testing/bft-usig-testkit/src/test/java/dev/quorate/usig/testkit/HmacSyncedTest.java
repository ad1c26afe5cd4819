package dev.quorate.usig.testkit;

import java.util.Map;
import org.junit.jupiter.api.Tag;

@Tag("long")
class HmacSyncedTest extends HmacContract {

    @Override
    protected Map<String, String> settings() {
        return Map.of("counter", "synced");
    }
}
