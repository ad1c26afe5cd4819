/** Replicated objects over HTTP and JSON, for programs in any language. */
open module dev.quorate.gateway {
    requires transitive dev.quorate.objects;
    requires transitive dev.quorate.operator;
    requires dev.quorate.transport;
    requires tools.jackson.databind;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.codec.http;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires micrometer.core;
    requires micrometer.registry.prometheus;
    requires org.slf4j;

    exports dev.quorate.gateway;
}
