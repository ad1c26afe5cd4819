package dev.quorate.crypto.files;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/**
 * Decodes text as editors save it: in UTF-8, or in the encoding that its byte-order mark names.
 */
public final class TextFiles {
    private static final char NO_BREAK_SPACE = '\u00A0';
    /** Byte-order marks, zero-width spaces, soft hyphens and the like. */
    private static final Pattern INVISIBLE = Pattern.compile("\\p{Cf}");

    private TextFiles() {}

    /** Drops the byte-order mark. The reader throws a {@link CharacterCodingException} at malformed bytes. */
    public static Reader reader(InputStream stream) {
        return new YamlUnicodeReader(stream);
    }

    /** Reads a file with {@link UserFiles#read}, and alters nothing. Throws {@link UserFiles.RefusedException} if it is not text. */
    public static String read(Path file, int maxBytes) throws IOException {
        byte[] bytes = UserFiles.read(file, maxBytes);
        try (Reader in = reader(new ByteArrayInputStream(bytes))) {
            StringWriter decoded = new StringWriter(bytes.length);
            in.transferTo(decoded);
            String text = decoded.toString();
            if (text.indexOf('\0') < 0) {
                return text;
            }
        } catch (CharacterCodingException e) {
            // Reported below.
        }
        throw new UserFiles.RefusedException(file + " is not a text file in UTF-8: save it in that encoding");
    }

    /** Reads a file like {@link #read}, but replaces no-break spaces, which come along with text from a web page. */
    public static String readWithPlainSpaces(Path file, int maxBytes) throws IOException {
        return read(file, maxBytes).replace(NO_BREAK_SPACE, ' ');
    }

    /** Decodes a mail, whose greeting may be in any encoding that extends ASCII. Malformed bytes become U+FFFD. */
    public static String lenient(byte[] bytes) {
        YamlUnicodeReader mark = new YamlUnicodeReader(new ByteArrayInputStream(bytes));
        try (mark) {
            mark.read(new char[0], 0, 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // It has decoded nothing, and an array does not fail.
        }
        return new String(bytes, mark.getEncoding()).replaceFirst("^\uFEFF", "");
    }

    /** Like {@link #lenient}, for a text of which only the ASCII parts matter. Drops invisible characters, and replaces no-break spaces. */
    public static String pasted(byte[] bytes) {
        return INVISIBLE.matcher(lenient(bytes)).replaceAll("").replace(NO_BREAK_SPACE, ' ');
    }

    /** Reads a file with {@link UserFiles#read}, and decodes it as {@link #pasted} text. */
    public static String readPasted(Path file, int maxBytes) throws IOException {
        return pasted(UserFiles.read(file, maxBytes));
    }
}
