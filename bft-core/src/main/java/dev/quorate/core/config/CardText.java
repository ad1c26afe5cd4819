package dev.quorate.core.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.Address;
import dev.quorate.core.Card;
import dev.quorate.core.Card.Role;
import dev.quorate.core.ConfigException;
import dev.quorate.core.proof.Blocks;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.usig.UsigIdentity;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The text of a {@link Card}: fields of the form {@code label: value} between two markers. No value contains white space,
 * so the reader ignores how mail programs and editors wrap, indent and quote the lines.
 *
 * <p>A card has at most 256 KiB. Its markers are the lines {@code BEGIN-QUORATE-CARD} and {@code END-QUORATE-CARD}. White space
 * and {@code >} within a value are ignored.
 *
 * <ul>
 *   <li>{@code format}: 1.
 *   <li>{@code name}, {@code signatures}, {@code address}: the party's name, the signature scheme, and the replica's address.
 *   <li>{@code replica-key}, {@code client-key}, {@code admin-key}: public keys in hexadecimal; at least one.
 *   <li>{@code usig}, {@code usig-settings}: the USIG's identity in hexadecimal, and its settings as a URL query string.
 *   <li>{@code usig-evidence}: optional proof of where the USIG runs, in hexadecimal, which {@code kv usig challenge} checks.
 *   <li>{@code replica-signature}, {@code client-signature}, {@code admin-signature}: each key's signature over the string
 *       {@code quorate-card}, a zero byte, and one {@code label: value} line for each field above.
 * </ul>
 */
public final class CardText {
    public static final int MAX_BYTES = 256 << 10;

    private static final String NOUN = "card";
    private static final String BEGIN = Blocks.marker("BEGIN", NOUN);
    private static final String END = Blocks.marker("END", NOUN);
    private static final String FORMAT = "1";
    private static final String DOMAIN = "quorate-card\0";
    /** Short enough for a mail that is quoted twice. */
    private static final int LINE = 64;

    private static final Pattern WORD = Pattern.compile("[^ ]+");
    private static final Pattern LABEL = Pattern.compile("[a-z][a-z0-9-]{0,39}:");
    private static final Pattern PRINTABLE = Pattern.compile("[!-~]+");
    private static final int LONGEST_MESSAGE = 300;

    private CardText() {}

    public static String write(SignedCard signed) {
        Map<String, String> fields = fields(signed.card());
        signed.signatures().forEach((role, signature) -> fields.put(role + "-signature", signature.toHex()));
        StringBuilder out = new StringBuilder(BEGIN + "\n");
        fields.forEach((label, value) -> {
            if (label.equals("address") || label.length() + value.length() <= LINE) {
                out.append(label).append(": ").append(value).append('\n');
                return;
            }
            out.append(label).append(":\n");
            for (int from = 0; from < value.length(); from += LINE) {
                out.append("  ")
                        .append(value, from, Math.min(from + LINE, value.length()))
                        .append('\n');
            }
        });
        return out.append(END + "\n").toString();
    }

    /** The bytes that the signatures cover. */
    public static byte[] content(Card card) {
        StringBuilder out = new StringBuilder(DOMAIN);
        fields(card).forEach((label, value) -> out.append(label + ": " + value + "\n"));
        return out.toString().getBytes(UTF_8);
    }

    private static Map<String, String> fields(Card card) {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("format", FORMAT);
        fields.put("name", card.name());
        fields.put("signatures", card.signatureScheme());
        card.address().ifPresent(address -> fields.put("address", address.toString()));
        card.keys()
                .forEach((role, key) -> fields.put(role + "-key", key.encoded().toHex()));
        card.usig().ifPresent(usig -> {
            fields.put("usig", usig.identity().encode().toHex());
            fields.put("usig-settings", encode(usig.settings()));
            fields.put("usig-evidence", usig.evidence().toHex());
        });
        fields.values().removeIf(String::isEmpty);
        return fields;
    }

    /** Throws a {@link ConfigException} that begins with {@code where}. Does not verify the signatures. */
    public static SignedCard read(String text, String where) {
        try {
            return signedCard(fields(body(text)));
        } catch (IllegalArgumentException e) {
            String message = String.valueOf(e.getMessage()).replaceAll("[^ -~]", "?");
            throw new ConfigException(
                    where + ": " + message.substring(0, Math.min(message.length(), LONGEST_MESSAGE)), e);
        }
    }

    private static String body(String text) {
        require(text.length() <= MAX_BYTES, "a card has at most " + MAX_BYTES + " bytes");
        return Blocks.only(text, NOUN);
    }

    private static Map<String, String> fields(String body) {
        Map<String, StringBuilder> values = new LinkedHashMap<>();
        StringBuilder value = null;
        for (Matcher words = WORD.matcher(body); words.find(); ) {
            String word = words.group();
            require(PRINTABLE.matcher(word).matches(), damaged("it has a character that is not printable ASCII"));
            if (LABEL.matcher(word).matches()) {
                String label = word.substring(0, word.length() - 1);
                value = new StringBuilder();
                require(values.put(label, value) == null, damaged(label + " appears twice"));
            } else {
                require(value != null, damaged("it does not begin with a field"));
                value.append(word);
            }
        }
        Map<String, String> fields = new LinkedHashMap<>();
        values.forEach((label, text) -> fields.put(label, text.toString()));
        return fields;
    }

    /** Removes each field that it reads, so that unknown ones remain. */
    private static SignedCard signedCard(Map<String, String> fields) {
        require(
                FORMAT.equals(required(fields, "format")),
                "this release reads only cards of format " + FORMAT + "; use the release that created the card");
        String name = required(fields, "name");
        String scheme = SignatureScheme.named(required(fields, "signatures")).name();
        Map<Role, PublicKey> keys = new EnumMap<>(Role.class);
        Map<Role, Bytes> signatures = new EnumMap<>(Role.class);
        for (Role role : Role.values()) {
            hex(fields, role + "-key").ifPresent(key -> {
                keys.put(role, new PublicKey(scheme, key));
                hex(fields, role + "-signature").ifPresent(signature -> signatures.put(role, signature));
            });
        }
        Optional<Address> address =
                Optional.ofNullable(fields.remove("address")).map(Address::parse);
        Optional<Card.Usig> usig = hex(fields, "usig")
                .map(identity -> new Card.Usig(
                        UsigIdentity.decode(identity),
                        decode(fields.remove("usig-settings")),
                        hex(fields, "usig-evidence").orElse(Bytes.EMPTY)));
        require(fields.isEmpty(), damaged("it has the unexpected fields " + fields.keySet()));
        return new SignedCard(new Card(name, keys, address, usig), signatures);
    }

    private static String required(Map<String, String> fields, String label) {
        require(fields.containsKey(label), damaged(label + " is missing"));
        return fields.remove(label);
    }

    private static Optional<Bytes> hex(Map<String, String> fields, String label) {
        try {
            return Optional.ofNullable(fields.remove(label)).map(Bytes::fromHex);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(damaged(label + " is not hexadecimal"), e);
        }
    }

    /** As in the query of a URL. */
    private static String encode(Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(each -> URLEncoder.encode(each.getKey(), UTF_8) + "=" + URLEncoder.encode(each.getValue(), UTF_8))
                .collect(Collectors.joining("&"));
    }

    private static Map<String, String> decode(String text) {
        Map<String, String> settings = new TreeMap<>();
        for (String setting : text == null ? new String[0] : text.split("&", -1)) {
            String[] parts = setting.split("=", -1);
            require(parts.length == 2, damaged("usig-settings is not a list of NAME=VALUE"));
            String before = settings.put(URLDecoder.decode(parts[0], UTF_8), URLDecoder.decode(parts[1], UTF_8));
            require(before == null, damaged("usig-settings has a setting twice"));
        }
        return settings;
    }

    private static String damaged(String how) {
        return "the card is damaged: " + how + "; ask its owner for a new copy";
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
