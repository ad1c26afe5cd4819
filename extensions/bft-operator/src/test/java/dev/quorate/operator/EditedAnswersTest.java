package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Python;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A gateway's answer from release 52317ae7, edited without any key. Apostrophes stand for quotes. */
class EditedAnswersTest {

    private static final Path SAMPLE = Path.of("src/test/resources/answer");
    private static final String CLUSTER = SAMPLE.resolve("cluster.yaml").toString();

    @TempDir
    private Path files;

    /** An enum's constants are not signed, so an honest gateway that has renamed one sends the last two answers. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            0 | 0 | '12.5'   | '12.5'                | 'signedAs':{},
            2 | 2 | '12.5'   | '9912.5'              | 'signedAs':{},
            2 | 2 | '12.5'   | '9912.5','fee':'12.5' | 'signedAs':{'Terms.fee':'tonnes','Terms.tonnes':'x'},
            0 | 2 | 'ACTIVE' | 'RETIRED'             | ``
            0 | 2 | 'ACTIVE' | 'RETIRED'             | 'signedAs':{'Status.RETIRED':'ACTIVE'},
            """)
    void aContradictionIsRefusedAndARenameIsDoubted(int plain, int strict, String signed, String shown, String renames)
            throws Exception {
        String answer = Files.readString(SAMPLE.resolve("transfer.json"))
                .replace('"', '\'')
                .replace(signed, shown)
                .replace("'signedAs':{},", renames)
                .replace('\'', '"');
        String file = Files.writeString(files.resolve("answer.json"), answer).toString();

        String printed = new Terminal().expect(plain, "check-receipt", CLUSTER, file, "--no-strict");
        assertThat(printed.startsWith("{\n  \"warnings\"")).isEqualTo(plain != strict);
        new Terminal().expect(strict, "check-receipt", CLUSTER, file);

        ProcessBuilder script =
                new ProcessBuilder(Python.with("ecdsa, yaml"), "../../docs/examples/check_receipt.py", CLUSTER, file);
        assertThat(script.start().waitFor()).isEqualTo(Math.min(strict, 1));
        script.command().add("--no-strict");
        assertThat(script.start().waitFor()).isEqualTo(Math.min(plain, 1));
    }
}
