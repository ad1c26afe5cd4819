/** Digests, signatures and keys. */
open module dev.quorate.crypto {
    requires transitive org.jspecify;
    requires org.bouncycastle.provider;
    requires org.snakeyaml.engine.v2;

    exports dev.quorate.crypto;
    exports dev.quorate.crypto.custody to
            dev.quorate.core,
            dev.quorate.crypto.corretto,
            dev.quorate.transport;
    exports dev.quorate.crypto.files to
            dev.quorate.core,
            dev.quorate.gateway,
            dev.quorate.junit,
            dev.quorate.objects,
            dev.quorate.operator,
            dev.quorate.simulator,
            dev.quorate.state.rocksdb,
            dev.quorate.transport,
            dev.quorate.usig,
            dev.quorate.usig.isolated,
            dev.quorate.usig.tpm;
    exports dev.quorate.crypto.hash to
            dev.quorate.core;
    exports dev.quorate.crypto.plugin to
            dev.quorate.core,
            dev.quorate.crypto.corretto,
            dev.quorate.objects,
            dev.quorate.usig;
    exports dev.quorate.crypto.threads to
            dev.quorate.core,
            dev.quorate.gateway,
            dev.quorate.junit,
            dev.quorate.objects,
            dev.quorate.operator,
            dev.quorate.simulator,
            dev.quorate.transport,
            dev.quorate.usig.isolated,
            dev.quorate.usig.testkit,
            dev.quorate.usig.tpm;

    uses dev.quorate.crypto.KeyCustodian;
    uses dev.quorate.crypto.SignatureScheme;
    uses dev.quorate.crypto.plugin.Ed25519Accelerator;

    provides dev.quorate.crypto.KeyCustodian with
            dev.quorate.crypto.agent.SshAgentCustodian;
}
