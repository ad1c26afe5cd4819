package dev.quorate.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LibraryTest {
    @ParameterizedTest
    @CsvSource({"4.2.9.Final, true", "4.2.17.Final, true", "4.2.18.Final, false", "4.10.0.Final, false"})
    void aNettyBeforeTheMendAllowsRequestSmuggling(String version, boolean allows) {
        assertThat(Library.allowsRequestSmuggling(version)).isEqualTo(allows);
    }
}
