package dev.quorate.gateway.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.gateway.api.Problem;
import dev.quorate.operator.inspect.ProblemKind;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a request asks for.
 *
 * @param host from a whole URL, or else from the header {@code Host} (RFC 9112, 3.2.2); empty if HTTP/1.0 names none
 */
record Target(String host, String path, Map<String, List<String>> query) {
    private static final Pattern WHOLE_URL = Pattern.compile("(?i)https?://([^/?#]*)(.*)");

    /** Throws a {@link Problem} if the request is malformed. */
    static Target of(HttpRequest head) {
        List<String> hosts = head.headers().getAll(HttpHeaderNames.HOST);
        if (hosts.size() > 1 || (hosts.isEmpty() && !head.protocolVersion().equals(HttpVersion.HTTP_1_0))) {
            throw new Problem(ProblemKind.INVALID_REQUEST, "Send the Host header once");
        } else if (!isEncoded(head.uri())) {
            throw new Problem(ProblemKind.INVALID_REQUEST, "Percent-encode the URL, in UTF-8");
        }
        Matcher whole = WHOLE_URL.matcher(head.uri());
        boolean isWhole = whole.matches();
        QueryStringDecoder uri =
                QueryStringDecoder.builder().semicolonIsNormalChar(true).build(isWhole ? whole.group(2) : head.uri());
        return new Target(isWhole ? whole.group(1) : String.join("", hosts), uri.path(), uri.parameters());
    }

    /** Netty would read raw bytes as Latin-1, and replace invalid UTF-8. Either would name another key. */
    private static boolean isEncoded(String uri) {
        try {
            byte[] bytes = QueryStringDecoder.decodeComponent(uri, ISO_8859_1).getBytes(ISO_8859_1);
            return uri.chars().allMatch(c -> c <= '~') && ByteBufUtil.isText(Unpooled.wrappedBuffer(bytes), UTF_8);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
