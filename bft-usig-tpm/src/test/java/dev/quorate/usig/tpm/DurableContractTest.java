package dev.quorate.usig.tpm;

class DurableContractTest extends SwtpmContract {
    @Override
    Mode mode() {
        return Mode.DURABLE;
    }
}
