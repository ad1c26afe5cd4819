package dev.quorate.operator.cli;

import dev.quorate.core.Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Where to answer over HTTP: {@code PORT} on this machine only, or {@code HOST:PORT}. */
public final class HttpAddress implements ITypeConverter<InetSocketAddress> {
    public static final String LABEL = "[HOST:]PORT";

    /** What to open in a browser for a server that listens there. */
    public static String url(InetSocketAddress address) {
        String host = address.getAddress().isAnyLocalAddress() ? "localhost" : address.getHostString();
        return "http://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort() + "/";
    }

    @Override
    public InetSocketAddress convert(String value) {
        try {
            return value.contains(":")
                    ? resolve(Address.parse(value))
                    : new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(value));
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException("'" + value
                    + "' is not a port, or an address of this machine and a port, such as 10.0.0.7:9464 or [::]:9464");
        }
    }

    /** An unknown host stays unresolved, and fails like a taken port: the name server may be back at the next start. */
    private static InetSocketAddress resolve(Address address) {
        return new InetSocketAddress(address.host(), address.port());
    }
}
