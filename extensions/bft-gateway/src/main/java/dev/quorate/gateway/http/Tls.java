package dev.quorate.gateway.http;

import dev.quorate.core.ConfigException;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.TextFiles;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The certificate and its key. They are checked before they are used, also when their files change. */
final class Tls {
    private static final Logger LOG = LoggerFactory.getLogger(Tls.class);
    private static final int MAX_FILE_BYTES = 1 << 20;

    private final Path certificate;
    private final Path privateKey;
    private List<Bytes> loaded = List.of();
    private volatile SslContext context;

    Tls(Path certificate, Path privateKey) throws IOException {
        this.certificate = certificate;
        this.privateKey = privateKey;
        load();
    }

    /** On any thread. */
    SslContext context() {
        return context;
    }

    /** Reads the files again. If they cannot be used, this throws, and the earlier context stays. */
    void load() throws IOException {
        byte[] chain = pemIn(certificate);
        byte[] key = pemIn(privateKey);
        List<Bytes> files = List.of(Bytes.wrap(chain), Bytes.wrap(key));
        if (files.equals(loaded)) {
            return;
        }
        SslContext next;
        try {
            next = SslContextBuilder.forServer(new ByteArrayInputStream(chain), new ByteArrayInputStream(key))
                    .build();
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigException(
                    "cannot use " + certificate + " with " + privateKey + " (" + e.getMessage()
                            + "). Give files in PEM, and the key as PKCS #8 without a password: openssl pkcs8 -topk8 -nocrypt converts it",
                    e);
        }
        try {
            shakeHands(next).checkValidity();
        } catch (CertificateException e) {
            LOG.warn("{} is not valid now ({}), so callers will refuse it: renew it", certificate, e.getMessage());
        }
        context = next;
        loaded = files;
    }

    /** Netty accepts no blanks around a line. */
    private static byte[] pemIn(Path file) throws IOException {
        return TextFiles.readPasted(file, MAX_FILE_BYTES)
                .lines()
                .map(String::strip)
                .collect(Collectors.joining("\n", "", "\n"))
                .getBytes(StandardCharsets.UTF_8);
    }

    /** A handshake in memory shows whether the key belongs to the certificate, whatever their algorithm. Returns the certificate. */
    private X509Certificate shakeHands(SslContext candidate) throws IOException {
        SslHandler caller = SslContextBuilder.forClient()
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .build()
                .newHandler(ByteBufAllocator.DEFAULT);
        EmbeddedChannel client = new EmbeddedChannel(caller);
        EmbeddedChannel server = new EmbeddedChannel(candidate.newHandler(ByteBufAllocator.DEFAULT));
        try {
            while (!client.outboundMessages().isEmpty()) {
                pass(client, server);
                pass(server, client);
            }
            return (X509Certificate) caller.engine().getSession().getPeerCertificates()[0];
        } catch (IOException | RuntimeException e) {
            throw new ConfigException(
                    "the key in " + privateKey + " does not belong to the first certificate in " + certificate
                            + ": give that certificate's key as --tls-key",
                    e);
        } finally {
            client.finishAndReleaseAll();
            server.finishAndReleaseAll();
        }
    }

    private static void pass(EmbeddedChannel from, EmbeddedChannel to) {
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }
}
