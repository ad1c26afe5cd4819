/** Metrics, health and a page about clusters, over HTTP. */
open module dev.quorate.monitor {
    requires transitive dev.quorate.transport;
    requires tools.jackson.core;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.codec.http;
    requires io.netty.common;
    requires io.netty.transport;
    requires java.management;
    requires micrometer.core;
    requires micrometer.registry.prometheus;

    exports dev.quorate.monitor;
}
