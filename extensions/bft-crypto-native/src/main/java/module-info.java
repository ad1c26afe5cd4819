/** Faster signatures by native code, on machines that run it. */
open module dev.quorate.crypto.corretto {
    requires dev.quorate.crypto;
    requires com.amazon.corretto.crypto.provider;
    requires org.bouncycastle.provider;
    requires org.slf4j;

    exports dev.quorate.crypto.corretto to
            dev.quorate.operator;

    provides dev.quorate.crypto.SignatureScheme with
            dev.quorate.crypto.corretto.Ed25519Corretto;
    provides dev.quorate.crypto.plugin.Ed25519Accelerator with
            dev.quorate.crypto.corretto.CorrettoAccelerator;
}
