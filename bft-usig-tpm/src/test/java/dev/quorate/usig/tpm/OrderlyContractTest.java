package dev.quorate.usig.tpm;

import org.junit.jupiter.api.Tag;

@Tag("long")
class OrderlyContractTest extends SwtpmContract {
    @Override
    Mode mode() {
        return Mode.ORDERLY;
    }
}
