package dev.quorate.state.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NativeLibraryTest {
    @ParameterizedTest
    @CsvSource({
        "Error loading shared library libstdc++.so.6: No such file or directory, apk add libstdc++",
        "librocksdbjni-linux-riscv64.so was not found inside JAR., a library for this system",
        "failed to map segment from shared object, java.io.tmpdir",
        "something else, platforms.md"
    })
    void theAdviceFitsTheCause(String cause, String advice) {
        assertThat(NativeLibrary.advice(new UnsatisfiedLinkError(cause))).contains(advice);
    }

    @Test
    void aFullDirectoryAndDeniedAccessHaveTheirOwnAdvice() {
        assertThat(NativeLibrary.advice(new IOException("No space left on device")))
                .contains("java.io.tmpdir");
        assertThat(NativeLibrary.advice(new IllegalCallerException("Illegal native access")))
                .contains("--enable-native-access")
                .doesNotContain("java.io.tmpdir");
    }
}
