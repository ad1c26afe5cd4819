/** A USIG in a TPM 2.0. */
open module dev.quorate.usig.tpm {
    requires dev.quorate.usig;
    requires org.bouncycastle.provider;

    provides dev.quorate.usig.UsigProvider with
            dev.quorate.usig.tpm.TpmUsigProvider;
}
