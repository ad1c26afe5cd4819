package dev.quorate.gateway.http;

import dev.quorate.core.BftClient;

/** The view through which a gateway reads locally, and the number of its replica. */
public record LocalSource(BftClient view, int replica) {}
