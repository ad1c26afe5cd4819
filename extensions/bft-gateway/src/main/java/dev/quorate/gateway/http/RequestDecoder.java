package dev.quorate.gateway.http;

import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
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
}
