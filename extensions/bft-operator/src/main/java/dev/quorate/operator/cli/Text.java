package dev.quorate.operator.cli;

import dev.quorate.core.service.LogText;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.PrivateFiles;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.stream.Collectors;

/** Bytes as one line of text. */
public final class Text {
    private static final HexFormat HEX = HexFormat.of();

    private Text() {}

    /** UTF-8 as it is; a backslash, and whatever a terminal would act upon, as {@code \xNN} for each byte. */
    public static String escape(Bytes bytes) {
        String text;
        try {
            text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes.toArray()))
                    .toString();
        } catch (CharacterCodingException e) {
            text = new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
            return escape(text, StandardCharsets.ISO_8859_1, 0x7e);
        }
        return escape(text);
    }

    /** Escapes backslashes in a string, and whatever a terminal would act upon. */
    public static String escape(String text) {
        return escape(text, StandardCharsets.UTF_8, Character.MAX_CODE_POINT);
    }

    /** Escapes only what could steer a terminal. So a message may quote a hostile file, or a string that is escaped already. */
    static String printable(String message) {
        return message.codePoints()
                .mapToObj(c -> LogText.isPlain(c) ? Character.toString(c) : escape(Character.toString(c)))
                .collect(Collectors.joining());
    }

    private static String escape(String text, java.nio.charset.Charset charset, int lastPlain) {
        StringBuilder line = new StringBuilder();
        text.codePoints().forEach(c -> {
            if (c > lastPlain || c == '\\' || !LogText.isPlain(c)) {
                for (byte b : Character.toString(c).getBytes(charset)) {
                    line.append("\\x").append(HEX.toHighHexDigit(b)).append(HEX.toLowHexDigit(b));
                }
            } else {
                line.appendCodePoint(c);
            }
        });
        return line.toString();
    }

    /** Joins the lines of a message, so that a remedy on a later line is not cut off. */
    public static String oneLine(String message) {
        return message.replaceAll("\\R\\s*", " ");
    }

    /** A path as one writes it in a shell. */
    public static String quote(Path path) {
        return PrivateFiles.quote(path);
    }

    /** Whether a user means a member such as {@code Ledger.accounts}, with or without its interface. */
    public static boolean names(String typed, String member) {
        return member.equals(typed) || member.endsWith("." + typed);
    }
}
