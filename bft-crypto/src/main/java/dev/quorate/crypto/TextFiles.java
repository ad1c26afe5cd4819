package dev.quorate.crypto;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Reads text files as editors save them. For internal use only.
 *
 * @hidden
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a type may be hidden.
public final class TextFiles {
    private static final char BYTE_ORDER_MARK = '\uFEFF';
    private static final char NO_BREAK_SPACE = '\u00A0';

    /** Byte-order marks, zero-width spaces, soft hyphens and the like. */
    private static final Pattern INVISIBLE = Pattern.compile("\\p{Cf}");

    private TextFiles() {}

    /** Thrown when a file is too large, or not text; the message names it and says what to do. */
    public static final class NotTextException extends IOException {
        private static final long serialVersionUID = 1;

        NotTextException(String message) {
            super(message);
        }
    }

    /**
     * Reads a text file in UTF-8, with or without a byte-order mark, or in UTF-16 with one. Only the mark is dropped.
     *
     * @throws NotTextException if it is longer than {@code maxBytes}, or in another encoding
     */
    public static String read(Path file, int maxBytes) throws IOException {
        byte[] bytes = bytesOf(file, maxBytes);
        try {
            String text =
                    charset(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            if (text.indexOf('\0') < 0) {
                boolean marked = !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK;
                return text.substring(marked ? 1 : 0);
            }
        } catch (CharacterCodingException e) {
            // Reported below.
        }
        throw new NotTextException(file + " is not a text file in UTF-8: save it in that encoding");
    }

    /**
     * Reads a file like {@link #read}, but replaces no-break spaces, which come along with text from a web page.
     *
     * @since 2.0
     */
    public static String readWithPlainSpaces(Path file, int maxBytes) throws IOException {
        return read(file, maxBytes).replace(NO_BREAK_SPACE, ' ');
    }

    /**
     * Decodes an email or a pasted message, of which only the ASCII parts matter. Accepts the encodings of {@link #read} and any
     * that extends ASCII. Invisible characters are dropped.
     */
    public static String pasted(byte[] bytes) {
        return INVISIBLE
                .matcher(new String(bytes, charset(bytes)))
                .replaceAll("")
                .replace(NO_BREAK_SPACE, ' ');
    }

    /**
     * Reads a file with an email or a pasted message, of which only the ASCII parts matter. Throws a {@link NotTextException} if
     * it is longer than {@code maxBytes}.
     */
    public static String readPasted(Path file, int maxBytes) throws IOException {
        return pasted(bytesOf(file, maxBytes));
    }

    /** Reads a stream in one of the encodings that {@link #read} accepts, without the byte-order mark. Waits for its first bytes. */
    public static BufferedReader reader(InputStream stream) throws IOException {
        PushbackInputStream in = new PushbackInputStream(stream, 2);
        byte[] first = in.readNBytes(2);
        in.unread(first);
        BufferedReader reader = new BufferedReader(new InputStreamReader(in, charset(first)));
        reader.mark(1);
        if (reader.read() != BYTE_ORDER_MARK) {
            reader.reset();
        }
        return reader;
    }

    private static byte[] bytesOf(Path file, int maxBytes) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(maxBytes);
            if (in.read() >= 0) {
                throw new NotTextException(file + " is too large: more than " + maxBytes + " bytes");
            }
            return bytes;
        }
    }

    private static Charset charset(byte[] bytes) {
        if (bytes.length >= 2 && bytes[0] == (byte) 0xFE && bytes[1] == (byte) 0xFF) {
            return StandardCharsets.UTF_16BE;
        }
        if (bytes.length >= 2 && bytes[0] == (byte) 0xFF && bytes[1] == (byte) 0xFE) {
            return StandardCharsets.UTF_16LE;
        }
        return StandardCharsets.UTF_8;
    }
}
