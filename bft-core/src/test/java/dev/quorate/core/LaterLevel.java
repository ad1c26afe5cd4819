package dev.quorate.core;

import dev.quorate.core.config.CanonicalText;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Writes the raise that the next release would write. The cluster must have no administrators, so that its replicas sign. */
public record LaterLevel(ConfigAndKeys keys, ClusterConfig inForce) {
    public static final int LEVEL = Versions.newestLevel() + 1;

    public String text() {
        ClusterConfig next = ClusterChange.of(inForce).next().withVersions(new Versions(LEVEL, 0));
        return new String(CanonicalText.of(inForce, next).toArray(), StandardCharsets.UTF_8);
    }

    public SignedChange signed(String text) {
        return new SignedChange(Bytes.wrap(text.getBytes(StandardCharsets.UTF_8)), new TreeMap<>())
                .signedBy(
                        inForce,
                        IntStream.range(0, SignedChange.needed(inForce))
                                .mapToObj(keys::replica)
                                .toList());
    }

    public Verified<Request> request(SignedChange change, long number) {
        return keys.clientSealer(0)
                .seal(new Request(new RequestId(new ClientId(0), 1, number), change.encode(), Request.Kind.CHANGE));
    }
}
