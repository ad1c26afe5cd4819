package dev.quorate.usig.tpm;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.IssuedUi;
import dev.quorate.usig.UniqueIdentifier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The identifiers that the replica has not confirmed. The TPM can certify only its newest counter again. Immutable.
 *
 * @param unconfirmed those after {@code confirmed}, in order
 */
record UnconfirmedUis(long confirmed, List<IssuedUi> unconfirmed) {
    static final int MAX_UNCONFIRMED = 64;
    static final UnconfirmedUis EMPTY = new UnconfirmedUis(0, List.of());

    /** The magic number is "QTPJ". */
    static final CheckedFile FILE = new CheckedFile("tpm-journal", 0x5154504A, TpmUsig.NEW_GENERATION);

    long last() {
        return confirmed + unconfirmed.size();
    }

    UnconfirmedUis with(IssuedUi next) {
        return new UnconfirmedUis(
                confirmed, Stream.concat(unconfirmed.stream(), Stream.of(next)).toList());
    }

    /** What remains after a confirmation of {@code counter}, which is from {@code confirmed} to {@link #last}. */
    UnconfirmedUis after(long counter) {
        if (counter < confirmed || counter > last()) {
            throw new IllegalArgumentException("counter " + counter + " is not from " + confirmed + " to " + last());
        }
        return new UnconfirmedUis(
                counter, List.copyOf(unconfirmed.subList((int) (counter - confirmed), unconfirmed.size())));
    }

    void write(Path directory, TpmIdentity identity) throws IOException {
        Out out = new Out().bytes(digest(identity)).u64(confirmed).u16(unconfirmed.size());
        unconfirmed.forEach(issued -> out.bytes(issued.message().toArray())
                .sized(issued.ui().certificate().toArray()));
        FILE.write(directory, out);
    }

    /** A missing file is empty, and so is that of another identity. The TPM's counter shows whether that is right. */
    static UnconfirmedUis read(Path directory, TpmIdentity identity) throws IOException {
        return FILE.read(directory, in -> parse(in, identity)).orElse(EMPTY);
    }

    private static UnconfirmedUis parse(In in, TpmIdentity identity) throws IOException {
        boolean isOwn = Arrays.equals(in.bytes(Digest.LENGTH), digest(identity));
        UnconfirmedUis unconfirmed = new UnconfirmedUis(in.u64(), List.of());
        for (int left = in.u16(); left > 0; left--) {
            Digest message = Digest.of(in.bytes(Digest.LENGTH));
            unconfirmed = unconfirmed.with(new IssuedUi(
                    message, new UniqueIdentifier(identity.epoch(), unconfirmed.last() + 1, Bytes.wrap(in.sized()))));
        }
        return isOwn ? unconfirmed : EMPTY;
    }

    private static byte[] digest(TpmIdentity identity) {
        return Digest.sha256(identity.encode().encode()).toArray();
    }
}
