package dev.quorate.core.receipt;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.message.Origin;
import dev.quorate.core.message.Statement;
import dev.quorate.core.proof.ProofText;
import dev.quorate.core.proof.ReceiptContent;
import dev.quorate.core.runtime.ClientView;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call and its result, signed by more than {@code f} replicas. Anybody who has the cluster's configuration can check it,
 * without a key or a connection. It reveals nothing else about the service's state. Immutable.
 *
 * <pre>{@code
 * List<Receipt> receipts = new CopyOnWriteArrayList<>();
 * ObjectClient.of(Accounts.class, Receipt.collecting(client, receipts::add)).balance("ann");
 * String text = receipts.get(0).toText(); // To save or to mail.
 *
 * ExecutedCall call = Receipt.read(file).check(ClusterConfig.load(clusterYaml));
 * }</pre>
 */
public final class Receipt {
    /** The maximum size of a receipt file: enough for the text form of the largest operation and result. */
    public static final int MAX_BYTES = 256 << 20;

    private static final String NOUN = "receipt";

    private final Bytes encoded;
    private final ReceiptContent content;

    /** Whether this process's client has verified it. */
    private final boolean isOwn;

    private Receipt(Bytes encoded, ReceiptContent content, boolean isOwn) {
        this.isOwn = isOwn;
        this.encoded = encoded;
        this.content = content;
    }

    /**
     * Returns a view of a client that asks for a receipt with each {@link BftClient#invoke} and {@link BftClient#read}, so reads
     * are ordered. Closing the view does nothing.
     *
     * @param receipts receives each receipt before its call completes, even if the call was refused or failed. It runs on a
     *     client thread
     */
    public static BftClient collecting(BftClient client, Consumer<Receipt> receipts) {
        return new ClientView(client) {
            @Override
            public CompletableFuture<byte[]> invoke(byte[] operation) {
                return collect(client.invokeWithReceipt(operation));
            }

            private CompletableFuture<byte[]> collect(CompletableFuture<Receipt> asked) {
                return ClientView.then(asked, receipt -> {
                    receipts.accept(receipt);
                    return receipt.result();
                });
            }

            @Override
            public CompletableFuture<byte[]> read(byte[] operation) {
                return collect(client.readWithReceipt(operation));
            }

            @Override
            public CompletableFuture<Receipt> readWithReceipt(byte[] operation) {
                return client.readWithReceipt(operation);
            }

            @Override
            public CompletableFuture<Receipt> invokeWithReceipt(byte[] operation) {
                return client.invokeWithReceipt(operation);
            }
        };
    }

    /**
     * Decodes the output of {@link #encode} or {@link #toText}. This detects damage but not forgery, so also call {@link #check}.
     *
     * @throws InvalidProofException if the bytes are not exactly one receipt
     */
    public static Receipt decode(Bytes given) throws InvalidProofException {
        Bytes encoded = ProofText.read(given, "quorate-receipt\0", NOUN, MAX_BYTES);
        return new Receipt(encoded, ReceiptContent.decode(encoded), false);
    }

    /** The receipt that a client has just verified. For internal use only. */
    public static Receipt ofOwnCall(Bytes verified) {
        try {
            return new Receipt(verified, ReceiptContent.decode(verified), true);
        } catch (InvalidProofException e) {
            throw new IllegalStateException("a verified receipt cannot be decoded", e);
        }
    }

    /** Reads a receipt from a file, as {@link #decode} does. Refuses one above {@link #MAX_BYTES}, or a twelfth of the heap. */
    public static Receipt read(Path file) throws IOException, InvalidProofException {
        return decode(ProofText.readFile(file, MAX_BYTES));
    }

    /** Returns the binary form, which later releases can also read. */
    public Bytes encode() {
        return encoded;
    }

    /** Returns the receipt as {@linkplain ProofText text}, to be mailed or pasted. */
    public String toText() {
        return ProofText.write(encoded, NOUN);
    }

    /**
     * Returns the result that {@link BftClient#invoke} would have returned. This is for the caller, whose client has verified the
     * receipt. Anybody else must use {@link #check}.
     *
     * @throws dev.quorate.core.InvocationException if the call was refused, or has failed
     * @throws IllegalStateException if this receipt was decoded or read from a file, and so may be forged
     */
    public byte[] result() {
        if (!isOwn) {
            throw new IllegalStateException(
                    "a receipt that was read or decoded may be forged: call check, and use the call that it returns");
        }
        return content.outcome().result();
    }

    /**
     * Verifies the receipt, and returns the proven call. That may have failed: see {@link ExecutedCall#outcome}.
     *
     * @param cluster the current configuration, from a source that you trust
     * @throws InvalidProofException if the receipt is invalid, or {@linkplain ClusterHistory doubtful}
     */
    public ExecutedCall check(ClusterConfig cluster) throws InvalidProofException {
        return check(ClusterHistory.of(cluster));
    }

    /**
     * Verifies the receipt with the keys of its own epoch, and returns the proven call.
     *
     * @throws InvalidProofException if the receipt cannot be verified against that history
     */
    public ExecutedCall check(ClusterHistory history) throws InvalidProofException {
        return check(history, KnownEpochs.Kind.RECEIPT);
    }

    ExecutedCall check(ClusterHistory history, KnownEpochs.Kind kind) throws InvalidProofException {
        List<Integer> signers = history.check(content, kind).signatures().stream()
                .map(ReceiptContent.Signature::replica)
                .toList();
        Statement statement = Statement.decode(content.statement());
        Origin origin = statement.origin();
        return new ExecutedCall(
                content.epoch(),
                signers,
                origin.position(),
                origin.index(),
                origin.time(),
                statement.client(),
                origin.clientName(),
                origin.serviceVersion(),
                CallKey.digestIn(content.call()),
                CallKey.callIn(content.call()).compact(),
                content.outcome().kind(),
                statement.result().value());
    }

    /** Returns the smallest receipt that can be verified against the given configuration. Throws if it is invalid, but not for a doubt. */
    public Receipt forChecker(ClusterConfig cluster) throws InvalidProofException {
        ReceiptContent needed =
                ClusterHistory.of(cluster).reportingTo(doubt -> {}).check(content, KnownEpochs.Kind.RECEIPT);
        return new Receipt(needed.encode(), needed, isOwn);
    }

    /**
     * Like {@link BftClient#readWithReceipt}, but for a checker with the current configuration. The receipt then holds only the read, its
     * result and the signatures, and none of the key changes that single replicas offer. The future fails if the read is refused or
     * has failed. For internal use only.
     */
    public static CompletableFuture<Receipt> asProof(BftClient client, byte[] read) {
        return ClientView.then(client.readWithReceipt(read), receipt -> {
            var _ = receipt.result();
            ReceiptContent bare = receipt.content.withoutChanges();
            return new Receipt(bare.encode(), bare, true);
        });
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Receipt that && encoded.equals(that.encoded);
    }

    @Override
    public int hashCode() {
        return encoded.hashCode();
    }

    @Override
    public String toString() {
        return "receipt of " + encoded.length() + " bytes";
    }
}
