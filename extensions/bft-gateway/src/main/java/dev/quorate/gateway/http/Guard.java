package dev.quorate.gateway.http;

import dev.quorate.core.ConfigException;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.DurableWrite;
import dev.quorate.crypto.KeyFiles;
import dev.quorate.crypto.PrivateFiles;
import dev.quorate.gateway.api.Problem;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides who may call. A caller acts with the party's key, so it needs the token, and must not be a foreign web page. */
public final class Guard {
    private static final int TOKEN_BYTES = 32;
    private static final Pattern TOKEN = Pattern.compile("[\\w.~+/=-]{32,512}");
    private static final Pattern HOST = Pattern.compile("(\\[.*]|[^:]+)(:[0-9]+)?");
    private static final String SCHEME = "Bearer ";

    private final byte[] digest;
    private final Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

    /** @param names the host names that callers use, besides {@code localhost} and IP addresses */
    public Guard(String token, Collection<String> names) {
        this.digest = digest(token);
        this.names.add("localhost");
        this.names.addAll(names);
    }

    /** The token in a file. If there is no such file, it makes one that only its owner can read. */
    static String token(Path file) throws IOException {
        if (!PrivateFiles.exists(file)) {
            byte[] random = new byte[TOKEN_BYTES];
            new SecureRandom().nextBytes(random);
            // Of two gateways that start at once, only one can create it.
            DurableWrite.FOLDER_SECRET.create(
                    file, (HexFormat.of().formatHex(random) + "\n").getBytes(StandardCharsets.US_ASCII));
        }
        if (KeyFiles.isExposed(file)) {
            throw new ConfigException(file + " is readable by other users. Run: chmod 600 " + file);
        }
        String token = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        if (!TOKEN.matcher(token).matches()) {
            throw new ConfigException(
                    file + " has no token of 32 to 512 letters and digits. Delete it to get a new one");
        }
        return token;
    }

    /** Throws a {@link Problem} unless the request may be served. */
    void check(HttpHeaders headers, boolean isTls) {
        List<String> hosts = headers.getAll(HttpHeaderNames.HOST);
        if (hosts.size() != 1 || !isOwn(hosts.get(0))) {
            throw new Problem(
                    Problem.Kind.FOREIGN_REQUEST,
                    "The header Host does not name this gateway. Use its IP address, or start it with --name");
        }
        String own = (isTls ? "https://" : "http://") + hosts.get(0);
        if (!headers.getAll(HttpHeaderNames.ORIGIN).stream().allMatch(own::equalsIgnoreCase)) {
            throw new Problem(
                    Problem.Kind.FOREIGN_REQUEST, "Web pages may not call this gateway. Call it from your server");
        }
        String given = headers.get(HttpHeaderNames.AUTHORIZATION, "");
        // Digests have one length, so the time of the comparison tells nothing about the token.
        if (!given.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
                || !MessageDigest.isEqual(
                        digest, digest(given.substring(SCHEME.length()).strip()))) {
            throw new Problem(
                    Problem.Kind.UNAUTHORIZED,
                    "Send the header 'Authorization: Bearer TOKEN', with the token from the gateway's token file");
        }
    }

    /** A web page can point a name of its own at this machine, but not an address. */
    private boolean isOwn(String header) {
        Matcher host = HOST.matcher(header);
        return host.matches()
                && (names.contains(host.group(1))
                        || NetUtil.isValidIpV4Address(host.group(1))
                        || NetUtil.isValidIpV6Address(host.group(1)));
    }

    private static byte[] digest(String token) {
        return Digest.sha256(token.getBytes(StandardCharsets.UTF_8)).toArray();
    }
}
