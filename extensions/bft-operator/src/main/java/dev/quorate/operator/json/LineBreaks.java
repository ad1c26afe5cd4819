package dev.quorate.operator.json;

import java.util.HexFormat;
import tools.jackson.core.SerializableString;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.io.SerializedString;

/** Escapes Unicode's line breaks, too. Python splits a stream's lines at them, so a value could otherwise forge an event. */
final class LineBreaks extends CharacterEscapes {
    static final LineBreaks ESCAPES = new LineBreaks();

    private static final long serialVersionUID = 1;

    private final int[] ascii = standardAsciiEscapesForJSON();

    @Override
    public int[] getEscapeCodesForAscii() {
        return ascii;
    }

    @Override
    public SerializableString getEscapeSequence(int c) {
        return c == 0x85 || c == 0x2028 || c == 0x2029
                ? new SerializedString("\\u" + HexFormat.of().toHexDigits((char) c))
                : null;
    }
}
