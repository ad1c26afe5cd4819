package dev.quorate.monitor;

import dev.quorate.transport.NettyRuntime;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Decides which page answers a request, and who may see it. */
final class Pages implements AutoCloseable {
    private static final Duration CONNECTION_LIFETIME = Duration.ofSeconds(10);
    /** Pages of other sites cannot send it with a request unless this server says that they may. */
    private static final String OWN_PAGE = "X-Quorate";

    /**
     * What a path answers.
     *
     * @param type its media type
     */
    record Answer(int status, String type, String body) {
        static Answer text(int status, String body) {
            return new Answer(status, "text/plain; charset=utf-8", body);
        }
    }

    /** Creates the response to each request for a path. */
    interface Page {
        Answer answer() throws Exception;
    }

    private final InetSocketAddress requested;
    private final Map<String, Page> pages;
    private final HttpListener listener;

    /** @param pages by method and path, such as {@code GET /metrics}; whatever changes something is a POST */
    Pages(InetSocketAddress address, Map<String, Page> pages) throws IOException {
        NettyRuntime.requireNetty();
        this.requested = address;
        this.pages = Map.copyOf(pages);
        this.listener =
                new HttpListener(address, CONNECTION_LIFETIME, (request, from) -> answer(() -> answer(request, from)));
    }

    InetSocketAddress address() {
        return listener.address();
    }

    private Answer answer(HttpRequest request, InetAddress from) throws Exception {
        String host = request.headers().get(HttpHeaderNames.HOST);
        // Another site may point its name at this machine, but a browser then sends that name.
        if (requested.getAddress().isLoopbackAddress() && host != null && !isThisMachine(host)) {
            return Answer.text(403, "this server accepts only local requests: use localhost in the URL\n");
        }
        HttpMethod method = request.method().equals(HttpMethod.HEAD) ? HttpMethod.GET : request.method();
        Page page = pages.get(method.name() + " " + request.uri().split("\\?", 2)[0]);
        if (page == null) {
            List<String> known = pages.keySet().stream().sorted().toList();
            return Answer.text(404, "available paths: " + String.join(", ", known) + "\n");
        }
        boolean isOfOwnPage =
                from.isLoopbackAddress() && request.headers().contains(OWN_PAGE) && host != null && isThisMachine(host);
        if (method.equals(HttpMethod.POST) && !isOfOwnPage) {
            return Answer.text(403, "only this server's own page, opened on the same machine, may do that\n");
        }
        return page.answer();
    }

    private static Answer answer(Page page) {
        try {
            return page.answer();
        } catch (IllegalStateException e) {
            return Answer.text(409, e.getMessage() + "\n");
        } catch (Exception e) {
            return Answer.text(500, e + "\n");
        }
    }

    /** Looks no name up: the other site controls the answer. */
    private boolean isThisMachine(String hostAndPort) {
        String host = hostAndPort.replaceFirst(":\\d*$", "");
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        return literal == null
                ? host.equalsIgnoreCase("localhost") || host.equalsIgnoreCase(requested.getHostString())
                : literal.isLoopbackAddress();
    }

    @Override
    public void close() {
        listener.close();
    }
}
