/** Netty: framing, TLS, connections; the runtime that drives a replica and a client. */
open module dev.quorate.transport {
    requires transitive dev.quorate.core;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires jdk.jfr;
    requires jdk.management;
    requires org.bouncycastle.provider;
    requires org.slf4j;

    exports dev.quorate.transport;
    exports dev.quorate.transport.metrics;
    exports dev.quorate.transport.channel to
            dev.quorate.gateway,
            dev.quorate.monitor;
    exports dev.quorate.transport.thread to
            dev.quorate.gateway,
            dev.quorate.monitor;

    provides dev.quorate.core.runtime.RuntimeProvider with
            dev.quorate.transport.NettyRuntime;
}
