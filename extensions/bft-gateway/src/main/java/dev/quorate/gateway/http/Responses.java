package dev.quorate.gateway.http;

import dev.quorate.gateway.api.Problem;
import dev.quorate.gateway.api.Routes;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;

/** Answers as Netty's messages. */
final class Responses {
    private Responses() {}

    static HttpResponse whole(HttpRequest request, HttpResponseStatus status, byte[] body, boolean isLast) {
        HttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                status,
                request.method().equals(HttpMethod.HEAD) ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(body));
        HttpUtil.setContentLength(response, body.length);
        if (status.equals(HttpResponseStatus.UNAUTHORIZED)) {
            response.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
        } else if (status.equals(HttpResponseStatus.TOO_MANY_REQUESTS)) {
            response.headers().setInt(HttpHeaderNames.RETRY_AFTER, 1);
        }
        return typed(response, status.equals(HttpResponseStatus.OK) ? Routes.JSON : Problem.MEDIA_TYPE, isLast);
    }

    /** The head of a stream, which ends with its connection. */
    static HttpResponse stream() {
        return typed(new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK), Routes.EVENTS, true);
    }

    static HttpContent part(byte[] bytes) {
        return new DefaultHttpContent(Unpooled.wrappedBuffer(bytes));
    }

    /** The last event of a stream that has failed. */
    static byte[] event(Problem problem) {
        String json = new String(problem.toJson(), StandardCharsets.UTF_8);
        return ("event: problem\ndata: " + json + "\n").getBytes(StandardCharsets.UTF_8);
    }

    static HttpResponse proceed() {
        return new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE);
    }

    private static HttpResponse typed(HttpResponse response, String mediaType, boolean isLast) {
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, mediaType)
                .set(HttpHeaderNames.CONNECTION, isLast ? HttpHeaderValues.CLOSE : HttpHeaderValues.KEEP_ALIVE)
                .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
                .set("x-content-type-options", "nosniff");
        return response;
    }
}
