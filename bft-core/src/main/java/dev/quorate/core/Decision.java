package dev.quorate.core;

import dev.quorate.core.config.CanonicalText;
import dev.quorate.core.config.NextConfigurations;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The administrators' decision to end an epoch whose replicas halt, hang or diverge. The log is re-executed from the stable
 * checkpoint, and the next epoch begins with the resulting state. {@link Recovery} creates and applies decisions. Immutable.
 *
 * <p>A decision is signed like a reconfiguration, and names its epoch so that it applies only once. Its text is not a
 * configuration, so replicas refuse it if it is submitted as one.
 *
 * <pre>
 * quorate-decision 1
 * epoch 0                  its code
 * up-to 18                 the last position that is executed
 * refuse 3@17,4@2-         see Refusal
 * revoke 3
 * changes 12-13            the positions whose results change
 * end 128                  the position at which the epoch ends
 * state 9f2c…              the root of the state there
 *                          an empty line, and the next configuration
 * </pre>
 *
 * <p>In version 2, the requests after {@code up-to} are refused, so that they use up their numbers, and a refused call keeps its
 * key's outcome. Version 1 drops those requests, and ignores keys. Below feature level 4, a decision that discards no batch is
 * written in version 1, which earlier releases read, too.
 */
public final class Decision {
    private static final Pattern TEXT = Pattern.compile(
            "quorate-decision [12]\nepoch ([0-9]{1,19})\nup-to ([0-9]{1,18})\nrefuse ([0-9@,-]*)\nrevoke ([0-9,-]*)\nchanges ([0-9,-]*)\nend ([0-9]{1,18})\nstate ([0-9a-f]{64})\n\n");

    /** Refuses all requests of a client in an inclusive range of positions. */
    public record Refusal(ClientId client, long from, long to) {
        private static final Pattern WORDS = Pattern.compile("([0-9]{1,10})@([0-9]{1,18})(-([0-9]{1,18})?)?");

        public Refusal {
            if (from < 0 || to < from) {
                throw new IllegalArgumentException(from + "-" + to + " is not a range of positions");
            }
        }

        /**
         * Parses {@code 3@17}, {@code 3@17-20}, or {@code 3@17-} for all positions from 17 on. Throws
         * {@link IllegalArgumentException} otherwise.
         */
        public static Refusal parse(String text) {
            Matcher words = WORDS.matcher(text.strip());
            if (!words.matches()) {
                throw new IllegalArgumentException("name calls as CLIENT@POSITION, such as 3@17, 3@17-20 or 3@17-");
            }
            long from = Long.parseLong(words.group(2));
            long open = words.group(3) == null ? from : Long.MAX_VALUE;
            return new Refusal(
                    new ClientId(Integer.parseInt(words.group(1))),
                    from,
                    words.group(4) == null ? open : Long.parseLong(words.group(4)));
        }

        boolean covers(ClientId caller, SequenceNumber at) {
            return client.equals(caller) && from <= at.value() && at.value() <= to;
        }

        @Override
        public String toString() {
            return client.value() + "@" + from + (to == from ? "" : "-" + (to == Long.MAX_VALUE ? "" : to));
        }
    }

    /**
     * The administrators' choices. The rest of a decision follows from the log and the service.
     *
     * @param revoked clients that the next epoch does not admit
     * @param upTo the last position to execute; empty for the whole log
     */
    public record Terms(List<Refusal> refusals, NumberRanges revoked, Optional<SequenceNumber> upTo) {
        /** The terms of a recovery that only needs corrected code. */
        public static final Terms NONE = new Terms(List.of(), NumberRanges.NONE, Optional.empty());

        public Terms {
            refusals = refusals.stream()
                    .distinct()
                    .sorted(Comparator.comparing(Refusal::toString))
                    .toList();
        }

        boolean refuses(ClientId client, SequenceNumber at) {
            return refusals.stream().anyMatch(refusal -> refusal.covers(client, at));
        }
    }

    private final SignedChange signed;
    private final boolean endsEveryCall;
    private final long epoch;
    private final Terms terms;
    private final NumberRanges changes;
    private final SequenceNumber end;
    private final Digest state;
    private final Bytes configuration;

    private Decision(SignedChange signed) {
        byte[] bytes = signed.configuration().toArray();
        Matcher text = TEXT.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
        if (!text.lookingAt()) {
            throw new IllegalArgumentException("unknown decision format: check the file, or upgrade Quorate");
        }
        this.signed = signed;
        endsEveryCall = text.group().startsWith("quorate-decision 2");
        epoch = Long.parseLong(text.group(1));
        terms = new Terms(
                Arrays.stream(text.group(3).split(",", -1))
                        .filter(part -> !part.isEmpty())
                        .map(Refusal::parse)
                        .toList(),
                NumberRanges.parse(text.group(4)),
                Optional.of(new SequenceNumber(Long.parseLong(text.group(2)))));
        changes = NumberRanges.parse(text.group(5));
        end = new SequenceNumber(Long.parseLong(text.group(6)));
        state = Digest.of(Bytes.fromHex(text.group(7)).toArray());
        configuration = Bytes.wrap(Arrays.copyOfRange(bytes, text.end(), bytes.length));
    }

    /** Creates an unsigned decision. */
    static Decision of(
            Epoch ended,
            Terms terms,
            NumberRanges changes,
            SequenceNumber end,
            Digest state,
            Bytes configuration,
            boolean endsEveryCall) {
        String text = String.join(
                "\n",
                "quorate-decision " + (endsEveryCall ? 2 : 1),
                "epoch " + ended.code(),
                "up-to " + terms.upTo().orElseThrow().value(),
                "refuse " + terms.refusals().stream().map(Refusal::toString).collect(Collectors.joining(",")),
                "revoke " + terms.revoked(),
                "changes " + changes,
                "end " + end.value(),
                "state " + state.toHex(),
                "",
                new String(configuration.toArray(), StandardCharsets.UTF_8));
        return new Decision(new SignedChange(Bytes.wrap(text.getBytes(StandardCharsets.UTF_8)), new TreeMap<>()));
    }

    /**
     * Returns the decision that administrators have signed in place of a configuration, or empty if they have signed something
     * else.
     */
    public static Optional<Decision> in(SignedChange signed) {
        try {
            return Optional.of(new Decision(signed));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the decision's text and signatures, for signing or for writing to a file. */
    public SignedChange signed() {
        return signed;
    }

    /**
     * Returns a copy of this decision with further signatures.
     *
     * @throws IllegalArgumentException if they belong to another decision
     */
    public Decision with(SignedChange signatures) {
        return new Decision(signed.with(signatures));
    }

    public Terms terms() {
        return terms;
    }

    /** Returns the positions whose results change. Signers consent to these, and replicas check that there are no others. */
    public NumberRanges changes() {
        return changes;
    }

    /**
     * Returns whether this decision belongs to the given cluster.
     *
     * @throws IllegalArgumentException if the decision's configuration is unreadable
     */
    public boolean isOf(ClusterConfig cluster) {
        return NextConfigurations.parse(configuration).clusterId().equals(cluster.clusterId());
    }

    /**
     * Returns whether this decision may have invalidated earlier evidence of a call, by refusing the call or by discarding or
     * changing its batch.
     */
    public boolean withdraws(long signedInEpoch, ClientId client, SequenceNumber position) {
        return signedInEpoch == epoch()
                && (position.isAfter(terms.upTo().orElseThrow())
                        || (terms.refuses(client, position)
                                && checkpoint().map(position::isAfter).orElse(true))
                        || changes.contains(position.value()));
    }

    /** Returns the number of the epoch that this decision ends. */
    public long epoch() {
        return Epoch.numberOf(epoch);
    }

    /** Returns the stable checkpoint, up to which no call is refused whatever the terms say. Empty below feature level 6. */
    public Optional<SequenceNumber> checkpoint() {
        return NextConfigurations.parse(configuration).recoveries().checkpoint(epoch());
    }

    /** Returns the position at which the epoch ends. */
    public SequenceNumber end() {
        return end;
    }

    /** Returns the state's root digest at {@link #end}, which also covers the next configuration. */
    public Digest state() {
        return state;
    }

    /** See {@link SignedChange#requireCanonical(ClusterConfig)}. For internal use only. */
    public void requireCanonical(ClusterConfig inForce) {
        CanonicalText.require(configuration, inForce);
    }

    /** Whether it is in version 2. */
    boolean endsEveryCall() {
        return endsEveryCall;
    }

    Bytes configuration() {
        return configuration;
    }

    /** Returns the decision's fingerprint, which parties compare to confirm that they are applying the same decision. */
    public Fingerprint fingerprint() {
        return new Fingerprint(
                Bytes.wrap(Arrays.copyOf(Digest.sha256(signed.configuration()).toArray(), Fingerprint.BYTES)));
    }

    /**
     * Returns the next configuration.
     *
     * @throws ConfigException if the decision is for another cluster or epoch
     */
    public ClusterConfig next(ClusterConfig inForce) {
        if (epoch != inForce.epoch().code()) {
            throw new ConfigException("the decision is for " + Epoch.nameOf(epoch) + ", but cluster.yaml is from "
                    + inForce.epoch() + ". A decision applies once, and to one epoch only");
        }
        try {
            return new SignedChange(configuration, new TreeMap<>()).next(inForce, true);
        } catch (IllegalArgumentException e) {
            throw new ConfigException("the decision does not apply to this cluster: " + e.getMessage(), e);
        }
    }
}
