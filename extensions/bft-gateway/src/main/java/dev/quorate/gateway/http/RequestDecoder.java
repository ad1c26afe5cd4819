package dev.quorate.gateway.http;

import dev.quorate.gateway.api.Problem;
import dev.quorate.operator.inspect.ProblemKind;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.AsciiString;

/** Netty bounds the bytes of the request line and of the headers. This also bounds the number of headers, including trailers. */
final class RequestDecoder extends HttpRequestDecoder {
    /** A header of two bytes takes about a hundred in the heap, and a caller needs no token to send it. */
    static final int MAX_HEADERS = 100;

    private int headers;

    @Override
    protected HttpMessage createMessage(String[] requestLine) throws Exception {
        headers = 0;
        return super.createMessage(requestLine);
    }

    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
        headers++;
        if (headers > MAX_HEADERS) {
            throw new TooLongHttpHeaderException("more than " + MAX_HEADERS + " headers");
        }
        return super.splitHeaderName(line, start, length);
    }

    /** Why a message could not be decoded. */
    static Problem problem(HttpObject broken) {
        return broken instanceof HttpRequest && broken.decoderResult().cause() instanceof TooLongHttpLineException
                ? new Problem(ProblemKind.URL_TOO_LONG, "The URL exceeds 4 KiB. Name a shorter key, or a prefix")
                : new Problem(
                        ProblemKind.INVALID_REQUEST,
                        "This is not valid HTTP, or its headers exceed 8 KiB or " + MAX_HEADERS + " lines");
    }
}
