package dev.quorate.operator.usig;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quorate.crypto.files.KeyFiles;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.TextFiles;
import dev.quorate.crypto.files.UserFiles;
import dev.quorate.operator.cli.CliException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Reads X.509 certificates from files in PEM or DER, and from directories of such files. */
public final class CertificateFiles {
    private static final int MAX_FILE_BYTES = 8 << 20;
    private static final Pattern NAME = Pattern.compile("(?i)[^.].*\\.(pem|crt|cer|der)");
    /** A DER sequence whose length takes two bytes. */
    private static final String DER = "0\u0082";

    private CertificateFiles() {}

    public static List<X509Certificate> read(List<Path> paths) throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Path path : paths) {
            for (Path file : Files.isDirectory(path) ? filesIn(path) : List.of(path)) {
                certificates.addAll(readFile(file));
            }
        }
        return certificates;
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        List<Path> files = PrivateFiles.list(folder).stream()
                .filter(Files::isRegularFile)
                .filter(file -> NAME.matcher(file.getFileName().toString()).matches())
                .toList();
        if (files.isEmpty()) {
            throw CliException.mistake(folder + " has no file whose name ends with .pem, .crt, .cer or .der");
        }
        return files;
    }

    private static List<X509Certificate> readFile(Path file) throws IOException {
        byte[] bytes = UserFiles.read(file, MAX_FILE_BYTES);
        List<byte[]> blocks = new String(bytes, ISO_8859_1).startsWith(DER)
                ? List.of(bytes)
                : KeyFiles.pemBlocks(TextFiles.pasted(bytes), "CERTIFICATE");
        if (blocks.isEmpty()) {
            throw notACertificate(file);
        }
        return blocks.stream().map(der -> parse(file, der)).toList();
    }

    private static X509Certificate parse(Path file, byte[] der) {
        // Java's parser also takes other encodings, whose nesting it does not limit.
        if (!new String(der, ISO_8859_1).startsWith(DER)) {
            throw notACertificate(file);
        }
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
        } catch (CertificateException e) {
            throw notACertificate(file);
        }
    }

    private static CliException notACertificate(Path file) {
        return CliException.mistake(file
                + " is damaged, or is not an X.509 certificate in PEM or DER; get it from the device's manufacturer");
    }
}
