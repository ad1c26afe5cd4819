package dev.quorate.state.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NativeLibraryTest {
    @ParameterizedTest
    @CsvSource({
        "Error loading shared library libstdc++.so.6: No such file or directory, apk add libstdc++",
        "librocksdbjni-linux-riscv64.so was not found inside JAR., a library for this system",
        "failed to map segment from shared object, java.io.tmpdir",
        "No space left on device, java.io.tmpdir"
    })
    void theAdviceFitsTheCause(String cause, String advice) {
        assertThat(NativeLibrary.advice(new UnsatisfiedLinkError(cause))).contains(advice);
    }
}
