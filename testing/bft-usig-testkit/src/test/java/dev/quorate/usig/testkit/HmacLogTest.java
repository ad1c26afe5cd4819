package dev.quorate.usig.testkit;

import java.util.Map;

class HmacLogTest extends HmacContract {

    @Override
    protected Map<String, String> settings() {
        return Map.of("counter", "log");
    }
}
