package dev.quorate.core.proof;

import dev.quorate.core.InvalidProofException;
import dev.quorate.core.RejectionReason;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.TextFiles;
import dev.quorate.crypto.files.UserFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text form of a proof or a receipt: its bytes in Base64, between two markers. It survives wrapping and quoting, and other text around it. */
public final class ProofText {
    /** The maximum size of the text form: enough for the largest proof in UTF-16, quoted a few times. */
    public static final int MAX_BYTES = 16 << 20;

    private static final String NOUN = "proof";
    private static final int LINE = 64;

    private ProofText() {}

    /** Returns the text form of a proof. It has no Base64 padding, because mail programs escape equals signs. */
    public static String write(Bytes proof) {
        return write(proof, NOUN);
    }

    /** Returns the text form with markers for the given noun, such as "receipt". */
    public static String write(Bytes proof, String noun) {
        String body =
                Base64.getMimeEncoder(LINE, new byte[] {'\n'}).withoutPadding().encodeToString(proof.unsafeArray());
        return Blocks.marker("BEGIN", noun) + "\n" + body + "\n" + Blocks.marker("END", noun) + "\n";
    }

    /** Returns the content of a file of evidence, in either form. */
    public static Bytes readFile(Path file, int maxBytes) throws IOException, InvalidProofException {
        try {
            return Bytes.wrap(UserFiles.read(file, maxBytes));
        } catch (UserFiles.RefusedException e) {
            throw new InvalidProofException(RejectionReason.OVERSIZE, e.getMessage());
        }
    }

    /**
     * Returns the binary form of a proof given in binary or text form.
     *
     * @param magic the prefix of the binary form, needed because a binary proof may contain a text form among its values
     */
    public static Bytes read(Bytes given, String magic) throws InvalidProofException {
        return read(given, magic, NOUN, MAX_BYTES);
    }

    /**
     * Like {@link #read(Bytes, String)}, with markers for the given noun. Input longer than {@code maxBytes} is returned
     * unchanged.
     */
    public static Bytes read(Bytes given, String magic, String noun, int maxBytes) throws InvalidProofException {
        String start = new String(
                given.unsafeArray(), 0, Math.min(magic.length(), given.length()), StandardCharsets.ISO_8859_1);
        if (start.equals(magic) || given.length() > maxBytes) {
            return given;
        }
        String text = TextFiles.pasted(given.unsafeArray());
        if (!text.contains(Blocks.marker("BEGIN", noun))) {
            return given;
        }
        Matcher member = Pattern.compile("\"(proof|receipt)\"\\s*:").matcher(text);
        if (member.find()) {
            // Nothing here compares the answer's other members with what is signed.
            throw new InvalidProofException(
                    RejectionReason.MALFORMED,
                    "the " + noun
                            + " is still a JSON string, as in a gateway's answer: take its text out first, for example with 'jq -r ."
                            + member.group(1) + "'");
        }
        String body;
        try {
            body = Blocks.only(text.replace('|', '>'), noun).replace(" ", "");
        } catch (IllegalArgumentException e) {
            throw new InvalidProofException(RejectionReason.MALFORMED, e.getMessage());
        }
        try {
            return Bytes.wrap(Base64.getDecoder().decode(body));
        } catch (IllegalArgumentException e) {
            throw new InvalidProofException(
                    RejectionReason.MALFORMED, "the " + noun + " is damaged: its text is not Base64");
        }
    }
}
