package dev.quorate.trace;

import java.io.IOException;
import java.io.Writer;
import java.nio.CharBuffer;
import java.util.HexFormat;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.SerializableString;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.io.SerializedString;
import tools.jackson.core.json.JsonFactory;

/**
 * Makes writers of JSON that may stand inside a script element of an HTML page: whatever could end the element, begin a comment,
 * or end a line of JavaScript is escaped.
 */
final class TraceJson {
    private static final JsonFactory FACTORY = JsonFactory.builderWithJackson2Defaults()
            .characterEscapes(new Markup())
            .build();

    private TraceJson() {}

    /** Closing the generator leaves {@code out} open. */
    static JsonGenerator to(Appendable out) {
        return FACTORY.createGenerator(ObjectWriteContext.empty(), new Writer() {
            @Override
            public void write(char[] text, int offset, int length) throws IOException {
                out.append(CharBuffer.wrap(text, offset, length));
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        });
    }

    private static final class Markup extends CharacterEscapes {
        @Override
        public int[] getEscapeCodesForAscii() {
            int[] codes = standardAsciiEscapesForJSON();
            "<>&'\u007f".chars().forEach(character -> codes[character] = ESCAPE_STANDARD);
            return codes;
        }

        /** Lone surrogates cannot be encoded as UTF-8, so all surrogates are escaped. */
        @Override
        public SerializableString getEscapeSequence(int character) {
            boolean isPlain = character != 0x2028 && character != 0x2029 && !Character.isSurrogate((char) character);
            return isPlain ? null : new SerializedString("\\u" + HexFormat.of().toHexDigits((char) character));
        }
    }
}
