/** The trusted counter of MinBFT: its abstraction. */
open module dev.quorate.usig {
    requires transitive dev.quorate.crypto;
    requires org.slf4j;

    exports dev.quorate.usig;
    exports dev.quorate.usig.software to
            dev.quorate.usig.isolated;

    uses dev.quorate.usig.UsigProvider;

    provides dev.quorate.usig.UsigProvider with
            dev.quorate.usig.software.HmacUsigProvider,
            dev.quorate.usig.software.Ed25519UsigProvider;
}
