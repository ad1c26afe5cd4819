package dev.quorate.gateway.http;

import dev.quorate.core.ConfigException;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.crypto.files.KeyFiles;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.TextFiles;
import dev.quorate.gateway.api.Problem;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.inspect.ProblemKind;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Decides who may call. A caller acts with the party's key, so it needs the token, and must not be a foreign web page. */
public final class Guard {
    private static final int TOKEN_BYTES = 32;
    private static final int MAX_FILE_BYTES = 64 << 10;
    private static final Pattern TOKEN = Pattern.compile("[\\w.~+/=-]{32,512}(\\s+read-only)?");
    private static final int LEAST_DISTINCT_CHARACTERS = 8;
    private static final String WORD = "(?:[A-Z]?[a-z]++|[A-Z]++|[0-9]{1,4}+)";

    /** What chance gives in fewer than one of a million tokens: a long run of one character or of signs, a repetition, or separate words. */
    private static final Pattern NO_CHANCE = Pattern.compile("(.)\\1{9}|(.{10,})\\2|[\\W_]{8}|^[\\W_]*+" + WORD
            + "(?:[\\W_]++" + WORD + ")++[\\W_]*+$|^(?:[A-Z][a-z]{2,}+)++$");

    private static final Pattern HOST = Pattern.compile("(\\[.*]|[^:]+)(:[0-9]+)?");
    private static final String SCHEME = "Bearer ";

    /** Whether each token may write, by its digest. So the time of a look-up tells nothing about a token. */
    private volatile Map<Digest, Boolean> tokens;

    private List<String> accepted;
    private boolean wasInvalid;

    private final Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

    /** @param names the host names that callers use, besides {@code localhost} and IP addresses */
    public Guard(List<String> lines, Collection<String> names) {
        accept(lines);
        this.names.add("localhost");
        this.names.addAll(names);
    }

    /** Replaces the tokens by those of these {@linkplain #read lines}. */
    void accept(List<String> lines) {
        accepted = lines;
        tokens = lines.stream()
                .map(line -> line.split("\\s+", 2))
                .collect(Collectors.toMap(words -> digest(words[0]), words -> words.length == 1, Boolean::logicalAnd));
    }

    boolean admitsWriters() {
        return tokens.containsValue(true);
    }

    /** Makes a file with a new token, which only its owner can read, unless the file exists. */
    static void createIfMissing(Path file) throws IOException {
        if (!PrivateFiles.exists(file)) {
            byte[] random = new byte[TOKEN_BYTES];
            new SecureRandom().nextBytes(random);
            // Of two gateways that start at once, only one can create it.
            DurableWrite.FOLDER_SECRET.create(
                    file, (HexFormat.of().formatHex(random) + "\n").getBytes(StandardCharsets.US_ASCII));
        }
    }

    /**
     * Reads the tokens again. An invalid or missing file throws and grants nothing, but still withdraws the lines that it lacks. That
     * waits for a second call, because an editor may be writing the file. For one thread, which need not be the event loop.
     */
    void reload(Path file) throws IOException {
        try {
            accept(read(file));
            wasInvalid = false;
        } catch (IOException | ConfigException e) {
            if (wasInvalid) {
                List<String> left = List.of();
                try {
                    left = linesOf(file);
                } catch (IOException unreadable) {
                    e.addSuppressed(unreadable);
                }
                accept(accepted.stream().filter(left::contains).toList());
            }
            wasInvalid = true;
            throw e;
        }
    }

    private static List<String> linesOf(Path file) throws IOException {
        return TextFiles.readPasted(file, MAX_FILE_BYTES)
                .lines()
                .map(line -> line.replaceFirst("(^|\\s)#.*", "").strip())
                .filter(line -> !line.isEmpty())
                .toList();
    }

    /** The lines of a file of tokens. */
    static List<String> read(Path file) throws IOException {
        if (KeyFiles.isExposed(file)) {
            throw new ConfigException(file + " is readable by other users. Run: chmod 600 " + Text.quote(file));
        }
        List<String> lines = linesOf(file);
        if (lines.isEmpty() || !lines.stream().allMatch(Guard::mayBeRandom)) {
            throw new ConfigException(
                    file
                            + " needs a random token of 32 to 512 letters and digits in each line, which 'read-only' may follow."
                            + " Begin a comment with #. Make a token with 'openssl rand -hex 32', or delete the file to get one at the next start");
        }
        return lines;
    }

    /** Refuses rulers, labels and placeholders, which anybody could guess. */
    private static boolean mayBeRandom(String line) {
        String token = line.split("\\s", 2)[0];
        return TOKEN.matcher(line).matches()
                && token.chars().distinct().count() >= LEAST_DISTINCT_CHARACTERS
                && !NO_CHANCE.matcher(token).find();
    }

    /** Throws a {@link Problem} if the request may come from a foreign web page. */
    void requireOwn(String host, HttpHeaders headers, boolean isTls) {
        if (!isOwn(host)) {
            throw new Problem(
                    ProblemKind.FOREIGN_REQUEST,
                    "The Host header does not name this gateway. Use its IP address, or start it with --name");
        }
        String own = (isTls ? "https://" : "http://") + host;
        if (!headers.getAll(HttpHeaderNames.ORIGIN).stream().allMatch(own::equalsIgnoreCase)) {
            throw new Problem(
                    ProblemKind.FOREIGN_REQUEST, "Web pages may not call this gateway. Call it from your server");
        }
    }

    /** Throws a {@link Problem} unless the request has a token with enough rights. */
    void requireToken(HttpHeaders headers, boolean isWrite) {
        String given = headers.get(HttpHeaderNames.AUTHORIZATION, "");
        Boolean mayWrite = given.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
                ? tokens.get(digest(given.substring(SCHEME.length()).strip()))
                : null;
        if (mayWrite == null) {
            throw new Problem(
                    ProblemKind.UNAUTHORIZED,
                    "Send the header 'Authorization: Bearer TOKEN', with the token from the gateway's token file");
        } else if (isWrite && !mayWrite) {
            throw new Problem(ProblemKind.READ_ONLY, "This token may only read. Use one that is not marked read-only");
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

    private static Digest digest(String token) {
        return Digest.sha256(token.getBytes(StandardCharsets.UTF_8));
    }
}
