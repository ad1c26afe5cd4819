package dev.quorate.objects.tools;

import dev.quorate.crypto.Digest;
import dev.quorate.objects.tools.Access.Grant;
import dev.quorate.objects.tools.ToolboxCalls.Use;
import dev.quorate.objects.tools.ToolboxCalls.Wish;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;

/** The bounds on what clients send, and the replicas' checks of them. */
final class Arguments {
    static final int MAX_NAME_BYTES = 512;
    static final int MAX_KEY_BYTES = 1024;
    /** What the {@linkplain #shorten short form} of any key keeps of it. */
    private static final int MAX_BOUND_BYTES = MAX_KEY_BYTES - 68;

    static final int MAX_TYPE_BYTES = 32 << 10;
    static final int MAX_VALUE_BYTES = 7_000_000;
    static final int MAX_GRANTS = 1000;
    /** One call opens a barrier for all of them. */
    static final int MAX_PARTIES = 1000;
    /** The most keys or holders in one result. */
    static final int MAX_PAGE = 500;

    static final Duration LONGEST_LEASE = Duration.ofDays(1);
    /** Three times the largest {@code maxClockSkewMillis}. */
    static final Duration LONGEST_MARGIN = Duration.ofHours(3);

    private Arguments() {}

    static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new Refusal(Refusal.Why.ARGUMENT, otherwise);
        }
    }

    static void present(Object argument, String what) {
        require(argument != null, what + " must not be null");
    }

    /** For a client, where no call reaches the replicas' check. */
    static void requireLocally(Object argument, String what) {
        if (argument == null) {
            throw new IllegalArgumentException(what + " must not be null");
        }
    }

    /** Short forms do not sort like their keys beyond what they keep, so a range with a longer bound could miss them. */
    static void requireBound(String bound) {
        if (bytes(bound) > MAX_BOUND_BYTES) {
            throw new IllegalArgumentException(
                    "a bound of a range has " + bytes(bound) + " bytes: shorten it to " + MAX_BOUND_BYTES);
        }
    }

    static void text(String text, int maxBytes, String what) {
        present(text, what);
        require(bytes(text) <= maxBytes, what + " has " + bytes(text) + " bytes: shorten it to " + maxBytes);
    }

    static void key(String key) {
        text(key, MAX_KEY_BYTES, "the key");
    }

    static void id(ObjectId id) {
        present(id, "the object");
        present(id.kind(), "the kind");
        text(id.name(), MAX_NAME_BYTES, "the name");
    }

    static void use(Use use) {
        present(use, "the object");
        id(use.id());
        text(use.type(), MAX_TYPE_BYTES, "the description of the type");
        text(use.accepted(), MAX_TYPE_BYTES, "the description of the type");
        ObjectId.Kind kind = use.id().kind();
        boolean hasType = kind == ObjectId.Kind.MAP || kind == ObjectId.Kind.QUEUE;
        require(use.type().isEmpty() != hasType, "maps and queues must have a type, and other objects must not");
        int most = switch (kind) {
            case SEMAPHORE -> Integer.MAX_VALUE;
            case BARRIER -> MAX_PARTIES;
            case GROUP, QUEUE, MAP, COUNTER -> 1;
        };
        require(use.count() > 0 && use.count() <= most, "the count must be 1 to " + most + ", not " + use.count());
    }

    static void use(Use use, ObjectId.Kind kind) {
        use(use);
        require(use.id().kind() == kind, "the " + use.id() + " has no such method");
    }

    static void value(byte[] value) {
        present(value, "the value");
        require(
                value.length <= MAX_VALUE_BYTES,
                "the value has " + value.length + " bytes: split it into values of at most " + MAX_VALUE_BYTES);
    }

    static void wish(Wish wish) {
        present(wish, "the wish");
        text(wish.holder(), MAX_NAME_BYTES, "the name given to Toolbox.of");
        lease(wish.lease(), wish.margin());
        span(wish.place(), LONGEST_LEASE, "a place in line");
    }

    static void lease(Duration lease, Duration margin) {
        span(lease, LONGEST_LEASE, "a lease");
        require(!lease.isZero(), "a lease must be longer than zero");
        span(margin, LONGEST_MARGIN, "the margin for clock skew");
    }

    private static void span(Duration span, Duration longest, String what) {
        present(span, what);
        require(
                !span.isNegative() && span.compareTo(longest) <= 0,
                what + " lasts 0 to " + longest.toSeconds() + " seconds, not " + span.toSeconds());
    }

    static void grants(List<Grant> grants) {
        present(grants, "the access");
        require(grants.size() <= MAX_GRANTS, "an access has at most " + MAX_GRANTS + " permissions: use allowAll");
        for (Grant grant : grants) {
            require(grant != null && grant.permission() != null, "a permission must not be null");
        }
    }

    /** An upper bound on the length of a string, both in a stored key and in a value. */
    static int bytes(String text) {
        return text.chars().map(Arguments::bytes).sum();
    }

    private static int bytes(int unit) {
        return unit < 0x7f ? 1 : unit < 0x800 ? 2 : 3;
    }

    /** The text itself if it fits. Otherwise its beginning, "#" and the SHA-256 digest of all of it. */
    static String shorten(String text, int maxBytes) {
        if (bytes(text) <= maxBytes) {
            return text;
        }
        ByteBuffer units = ByteBuffer.allocate(text.length() * Character.BYTES);
        units.asCharBuffer().put(text);
        String suffix =
                "#" + HexFormat.of().formatHex(Digest.sha256(units.array()).toArray());
        int end = 0;
        for (int left = maxBytes - suffix.length(); left >= bytes(text.charAt(end)); end++) {
            left -= bytes(text.charAt(end));
        }
        return text.substring(0, Character.isHighSurrogate(text.charAt(end - 1)) ? end - 1 : end) + suffix;
    }
}
