package dev.quorate.operator.usig;

import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.usig.UsigContext;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import picocli.CommandLine.Option;

/** The option for a device that does not store its manufacturer's certificate. */
public final class DeviceCertificate {
    @Option(
            names = "--ek-certificate",
            paramLabel = "FILE",
            description = "The certificate of the TPM's endorsement key in PEM or DER, if the TPM stores none."
                    + " Intermediate certificates may follow it.")
    private Path file;

    /** Empty without the option. */
    public List<X509Certificate> read() throws IOException {
        return file == null ? List.of() : CertificateFiles.read(List.of(file));
    }

    /** Gives the certificates, if any, to a USIG that has been made. */
    public void giveTo(UsigChoice choice, UsigContext context) throws IOException {
        if (file == null) {
            return;
        }
        try {
            choice.find()
                    .enrolment()
                    .orElseThrow(() -> CliException.mistake(
                            "the USIG '" + choice.provider() + "' has no device: leave out --ek-certificate"))
                    .useCertificates(context, read());
        } catch (IllegalArgumentException e) {
            throw CliException.mistake(e.getMessage(), e);
        }
        PrivateFiles.giveToFolderOwner(context.directory());
    }
}
