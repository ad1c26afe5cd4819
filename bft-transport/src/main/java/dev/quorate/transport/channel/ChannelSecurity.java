package dev.quorate.transport.channel;

import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * TLS 1.3 with both sides authenticated by their keys, and by nothing else: no names, no dates, no certificate
 * authorities. The handshake accepts any Ed25519 key. Membership must be checked afterwards, because an unknown peer
 * can be told why it is refused only over an established channel.
 *
 * <p>A member that reconnects to the same address resumes its session (RFC 8446, section 2.2), which costs less than
 * half of a handshake. A member therefore keeps this object for as long as it has its key.
 *
 * <p>The same Ed25519 key signs TLS handshakes and protocol messages. The two cannot be confused: the data that TLS 1.3
 * signs starts with 64 spaces and a fixed context string (RFC 8446, section 4.4.3), a protocol message starts with its
 * own domain tag, and the certificate, which the key signs as well, starts with an ASN.1 tag. A peer that could choose
 * what gets signed in a handshake still obtains no signature that means anything to the protocol.
 *
 * <p>Thread-safe.
 */
public final class ChannelSecurity {
    private static final String PROTOCOL = "TLSv1.3";
    /** AES-128 comes first, because it is fastest on processors with AES instructions. */
    private static final List<String> CIPHERS =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    /** The JDK's own TLS provider, regardless of the order of installed providers. */
    private static final String PROVIDER = "SunJSSE";

    /**
     * Limits the server's session cache. Members resume with stateless tickets. Java caches a session only if it issues
     * no ticket, but then does so for any unknown peer, up to 20 480 sessions by default.
     */
    private static final int STORED_SESSIONS = 64;

    private final SSLContext tls;
    private final PrivateKey key;

    /** Creates a TLS context that authenticates as {@code own}. */
    public ChannelSecurity(KeyCertificate own) {
        key = own.privateKey();
        try {
            tls = SSLContext.getInstance(PROTOCOL, PROVIDER);
            tls.init(new KeyManager[] {new OwnKey(own)}, new TrustManager[] {new AnyMembersKey()}, null);
            tls.getServerSessionContext().setSessionCacheSize(STORED_SESSIONS);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java platform lacks TLS 1.3 with Ed25519", e);
        }
    }

    /** Avoids Netty's {@code SslContext}, which first probes the platform and reads all its trusted certificates. */
    private SslHandler handler(SSLEngine engine, boolean dials, Executor tasks) {
        engine.setUseClientMode(dials);
        engine.setNeedClientAuth(!dials);
        engine.setEnabledProtocols(new String[] {PROTOCOL});
        engine.setEnabledCipherSuites(CIPHERS.toArray(String[]::new));
        return key instanceof SignerKey external
                ? new ExternalKeyTls(engine, tasks, external.signer())
                : new SslHandler(engine, tasks);
    }

    /** Creates the TLS handler for an outbound channel. */
    SslHandler dial(InetSocketAddress address, Executor tasks) {
        // A host name would be sent in the clear.
        String host = address.getAddress().getHostAddress();
        return handler(tls.createSSLEngine(host, address.getPort()), true, tasks);
    }

    /** Creates the TLS handler for an inbound channel. */
    SslHandler accept(Executor tasks) {
        return handler(tls.createSSLEngine(), false, tasks);
    }

    /** The peer presented a type of key that no cluster configuration can contain. */
    static final class UnknownKeyException extends CertificateException {
        private static final long serialVersionUID = 1;

        UnknownKeyException(String message) {
            super(message);
        }
    }

    private static final class AnyMembersKey extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            if (KeyCertificate.ed25519Key(chain[0]).isEmpty()) {
                throw new UnknownKeyException("a key of a type that members do not use");
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            checkServerTrusted(chain, authType);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            checkServerTrusted(chain, authType);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    /** Presents this member's only key, whichever issuers the peer asks for. */
    private static final class OwnKey extends X509ExtendedKeyManager {
        private static final String ALIAS = "own";

        private final KeyCertificate own;

        OwnKey(KeyCertificate own) {
            this.own = own;
        }

        private static String aliasFor(String keyType) {
            return keyType.equals("EdDSA") || keyType.equals("Ed25519") ? ALIAS : null;
        }

        @Override
        public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
            for (String keyType : keyTypes) {
                if (aliasFor(keyType) != null) {
                    return ALIAS;
                }
            }
            return null;
        }

        @Override
        public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
            return aliasFor(keyType);
        }

        @Override
        public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
            return chooseEngineClientAlias(keyTypes, issuers, null);
        }

        @Override
        public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
            return aliasFor(keyType);
        }

        @Override
        public String[] getClientAliases(String keyType, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public String[] getServerAliases(String keyType, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return new X509Certificate[] {own.certificate()};
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return own.privateKey();
        }
    }
}
