package dev.quorate.gateway.http;

import dev.quorate.gateway.api.Routes;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Date;

/** The heads of answers. */
final class Responses {
    static final String REQUEST_ID = "x-request-id";

    private Responses() {}

    static HttpResponse whole(int status, String mediaType, long bytes) {
        HttpResponse response = of(status, mediaType);
        HttpUtil.setContentLength(response, bytes);
        switch (status) {
            case 401 -> response.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
            case 429, 503 -> response.headers().setInt(HttpHeaderNames.RETRY_AFTER, 1);
            default -> {}
        }
        return response;
    }

    /** Without chunks, some clients wait for a full buffer, and so does nginx without its header. HTTP/1.0 has no chunks. */
    static HttpResponse stream(HttpRequest request) {
        HttpResponse response = of(200, Routes.EVENTS + "; charset=utf-8");
        response.headers().set("x-accel-buffering", "no");
        HttpUtil.setTransferEncodingChunked(
                response,
                !request.method().equals(HttpMethod.HEAD)
                        && !request.protocolVersion().equals(HttpVersion.HTTP_1_0));
        return response;
    }

    static HttpResponse proceed() {
        return new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE);
    }

    @SuppressWarnings("JavaUtilDate") // Netty writes only that class as HTTP wants it.
    private static HttpResponse of(int status, String mediaType) {
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
        response.headers()
                .set(HttpHeaderNames.DATE, DateFormatter.format(new Date()))
                .set(HttpHeaderNames.CONTENT_TYPE, mediaType)
                .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
                .set("x-content-type-options", "nosniff");
        return response;
    }
}
