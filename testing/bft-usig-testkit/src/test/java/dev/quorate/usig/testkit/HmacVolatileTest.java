package dev.quorate.usig.testkit;

import java.util.Map;

class HmacVolatileTest extends HmacContract {

    @Override
    protected Map<String, String> settings() {
        return Map.of("counter", "volatile");
    }
}
