package dev.quorate.objects.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.Instruction;
import java.lang.classfile.Opcode;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MethodCodeTest {
    private static final MethodCode RUN = new MethodCode("Sample", "run", "()V");

    private static byte[] classFile(int version) {
        return ClassFile.of()
                .build(
                        ClassDesc.of("Sample"),
                        type -> type.withVersion(version, 0)
                                .withMethodBody(
                                        "run", ConstantDescs.MTD_void, ClassFile.ACC_STATIC, code -> code.return_()));
    }

    private static ClassLoader serving(InputStream file) {
        return new ClassLoader() {
            @Override
            public InputStream getResourceAsStream(String name) {
                return name.equals("Sample.class") ? file : null;
            }
        };
    }

    private static ClassLoader serving(byte[] file) {
        return serving(new ByteArrayInputStream(file));
    }

    @ParameterizedTest
    @ValueSource(ints = {ClassFile.JAVA_17_VERSION, ClassFile.JAVA_25_VERSION, 200})
    void theVersionOfAClassFileDoesNotMatter(int version) {
        assertThat(RUN.read(serving(classFile(version))))
                .map(each -> ((Instruction) each).opcode())
                .containsExactly(Opcode.RETURN);
    }

    @Test
    void aMissingFileOrMethodHasNoInstructions() {
        byte[] file = classFile(ClassFile.JAVA_25_VERSION);

        assertThat(new MethodCode("Other", "run", "()V").read(serving(file))).isEmpty();
        assertThat(new MethodCode("Sample", "run", "()I").read(serving(file))).isEmpty();
    }

    @Test
    void aTruncatedFileIsRefused() {
        byte[] file = classFile(ClassFile.JAVA_25_VERSION);

        assertThatThrownBy(() -> RUN.read(serving(Arrays.copyOf(file, file.length - 1))))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aFailedReadIsAnErrorSoThatItBecomesNoResult() {
        InputStream failing = new InputStream() {
            @Override
            public int read() throws IOException {
                throw new IOException("bad sector");
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                return read();
            }
        };

        assertThatThrownBy(() -> RUN.read(serving(failing))).isInstanceOf(IOError.class);
    }
}
