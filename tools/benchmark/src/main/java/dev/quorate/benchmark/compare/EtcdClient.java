package dev.quorate.benchmark.compare;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import dev.quorate.crypto.Bytes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** One connection to a member of etcd. It costs as little as grpc-java allows: no retries, no deadline for a put or get, no other thread. */
final class EtcdClient implements AutoCloseable {
    private static final MethodDescriptor<byte[], byte[]> PUT = method("etcdserverpb.KV/Put");
    private static final MethodDescriptor<byte[], byte[]> RANGE = method("etcdserverpb.KV/Range");
    private static final MethodDescriptor<byte[], byte[]> STATUS = method("etcdserverpb.Maintenance/Status");

    // The numbers of fields in etcd's rpc.proto and kv.proto.
    private static final int PUT_KEY = 1;
    private static final int PUT_VALUE = 2;
    private static final int RANGE_KEY = 1;
    private static final int RANGE_SERIALIZABLE = 7;
    private static final int RANGE_ENTRIES = 2;
    private static final int ENTRY_VALUE = 5;
    private static final int STATUS_HEADER = 1;
    private static final int STATUS_LEADER = 4;
    private static final int HEADER_MEMBER = 2;

    private final ManagedChannel channel;
    private String whyNoLeader = "the members answer, but have elected none";

    /** @param certificate the member's; empty without TLS */
    EtcdClient(InetSocketAddress address, Optional<Path> certificate, EventLoopGroup loop) throws IOException {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(address)
                .channelType(NioSocketChannel.class)
                .eventLoopGroup(loop)
                // The certificate has the address, and not the name "localhost".
                .overrideAuthority(address.getAddress().getHostAddress() + ":" + address.getPort())
                .directExecutor()
                .disableRetry();
        if (certificate.isPresent()) {
            // Java's own TLS, as in Quorate's client. BoringSSL does not accept the P-521 keys that etcd makes.
            builder.sslContext(GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                    .trustManager(certificate.get().toFile())
                    .build());
        } else {
            builder.usePlaintext();
        }
        channel = builder.build();
    }

    CompletableFuture<Void> put(byte[] key, byte[] value) {
        byte[] request = new byte
                [CodedOutputStream.computeByteArraySize(PUT_KEY, key)
                        + CodedOutputStream.computeByteArraySize(PUT_VALUE, value)];
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(request);
            out.writeByteArray(PUT_KEY, key);
            out.writeByteArray(PUT_VALUE, value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return call(PUT, CallOptions.DEFAULT, request).thenApply(response -> null);
    }

    /** @param isSerializable whether the member answers alone. etcd's default is a linearizable read */
    CompletableFuture<Optional<Bytes>> get(byte[] key, boolean isSerializable) {
        byte[] request = new byte
                [CodedOutputStream.computeByteArraySize(RANGE_KEY, key)
                        + CodedOutputStream.computeBoolSize(RANGE_SERIALIZABLE, isSerializable)];
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(request);
            out.writeByteArray(RANGE_KEY, key);
            out.writeBool(RANGE_SERIALIZABLE, isSerializable);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return call(RANGE, CallOptions.DEFAULT, request)
                .thenApply(response -> field(response, RANGE_ENTRIES)
                        .flatMap(entry -> field(entry, ENTRY_VALUE))
                        .map(Bytes::wrap));
    }

    /** Skips all other fields, which is cheaper than parsing the message. */
    private static Optional<byte[]> field(byte[] message, int number) {
        try {
            CodedInputStream in = CodedInputStream.newInstance(message);
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (WireFormat.getTagFieldNumber(tag) == number) {
                    return Optional.of(in.readByteArray());
                }
                in.skipField(tag);
            }
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** False also if the member does not answer. */
    boolean reachesLeader() throws IOException, InterruptedException {
        try {
            UnknownFieldSet status = UnknownFieldSet.parseFrom(
                    call(STATUS, CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS), new byte[0])
                            .get());
            UnknownFieldSet header = UnknownFieldSet.parseFrom(
                    status.getField(STATUS_HEADER).getLengthDelimitedList().get(0));
            return header.getField(HEADER_MEMBER)
                    .getVarintList()
                    .equals(status.getField(STATUS_LEADER).getVarintList());
        } catch (ExecutionException e) {
            whyNoLeader = e.getCause().getMessage();
            return false;
        }
    }

    /** Why {@link #reachesLeader} was false. */
    String whyNoLeader() {
        return whyNoLeader;
    }

    private CompletableFuture<byte[]> call(
            MethodDescriptor<byte[], byte[]> method, CallOptions options, byte[] request) {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        ClientCall<byte[], byte[]> call = channel.newCall(method, options);
        call.start(
                new ClientCall.Listener<>() {
                    private byte[] response;

                    @Override
                    public void onMessage(byte[] message) {
                        response = message;
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.isOk()) {
                            result.complete(response);
                        } else {
                            result.completeExceptionally(status.asException());
                        }
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(request);
        call.halfClose();
        return result;
    }

    private static MethodDescriptor<byte[], byte[]> method(String name) {
        return MethodDescriptor.newBuilder(new Unparsed(), new Unparsed())
                .setFullMethodName(name)
                .setType(MethodDescriptor.MethodType.UNARY)
                .build();
    }

    private static final class Unparsed implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            try {
                return message.readNBytes(message.available()); // readAllBytes would allocate 8 KiB.
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
