package dev.quorate.state.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.Options;

class TuningTest {
    @ParameterizedTest
    @CsvSource({"0, 1000", "1024, 1000", "65536, 16384", "9223372036854775807, 1048576"})
    void tablesMayTakeAQuarterOfTheFileDescriptors(long descriptors, int openFiles) throws Exception {
        new RocksProvider().load();
        try (Tuning tuning = new Tuning(descriptors);
                Options options = tuning.options()) {
            assertThat(options.maxOpenFiles()).isEqualTo(openFiles);
        }
    }
}
