package dev.quorate.operator.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.service.LogText;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.TextFiles;
import dev.quorate.crypto.files.UserFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.JsonText;
import dev.quorate.operator.cli.Pipes;
import dev.quorate.operator.cli.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The arguments of a command that checks a proof or a receipt. */
public final class Evidence {
    /** With the indentation and quoting that follow it in a mail. */
    private static final String LINE_BREAK = "[\\r\\n][\\s>|]*";

    /** No parser reads an escape that is broken here, so such a break misleads none. */
    private static final String WITHIN_ESCAPE = "(?<=[^\\\\]\\\\)";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "A cluster.yaml that you trust, or its directory.")
    private Path cluster;

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "The evidence, as binary, text or a saved gateway response; - for standard input.")
    private Path file;

    @Mixin
    private TrustOptions trust;

    /** Has no members unless {@link #unwrap} has found a gateway's answer. */
    private GatewayAnswer answer = new GatewayAnswer(Map.of());

    private Verdict verdict = Verdict.VERIFIED;

    public ClusterConfig cluster() throws IOException {
        return configuration(cluster);
    }

    /** Loads the cluster's past on the first call. */
    public TrustOptions trust() throws IOException {
        if (trust.history() == null) {
            trust.load(cluster);
        }
        return trust;
    }

    /** Reads a cluster.yaml, or the one in a directory. */
    public static ClusterConfig configuration(Path path) throws IOException {
        return Files.isDirectory(path) ? new ClusterFolder(path).config() : ClusterConfig.load(path);
    }

    /** The content of the file. {@code noun} is "proof" or "receipt". */
    public byte[] read(String noun, int maxBytes) throws IOException {
        if (Files.isDirectory(file)) {
            throw CliException.mistake(
                    Text.quote(file) + " is a directory; name the cluster first, and then the " + noun);
        } else if (file.endsWith("cluster.yaml")) {
            throw refused("not a " + noun + "; name the cluster first, and then the " + noun, null);
        } else if (!Pipes.isStandard(file) && Files.notExists(file)) {
            throw CliException.mistake("there is no " + noun + " " + Text.quote(file));
        }
        return Pipes.read(file, maxBytes);
    }

    /** The member of a gateway's answer that has this name. Any other content stays as it is. */
    Bytes unwrap(byte[] given, String noun) {
        if (ProofFile.isBinary(Bytes.wrap(given))) {
            if (noun.equals("receipt") && !new ProofFile(Bytes.wrap(given)).isReceipt()) {
                throw refused("not a receipt, but a proof: use check-proof", null);
            }
            return Bytes.wrap(given); // The binary form may hold an answer as one of its values.
        }
        String text = TextFiles.lenient(given).strip();
        if (text.length() > UserFiles.HEAP_SHARE_BYTES / 4 && text.chars().anyMatch(each -> each > 0xFF)) {
            // Each copy of such a text is several times as large. A receipt itself is ASCII.
            throw refused(
                    "too large for this heap, and not only a " + noun + ". Remove the rest, or raise Java's -Xmx",
                    null);
        }
        // Headers or a mail may surround the answer.
        int start = Math.max(0, text.indexOf('{'));
        int end = Math.max(start, text.lastIndexOf('}') + 1);
        String json = text.substring(start, end);
        Map<String, Object> members = membersOf(json, noun);
        if (members.get(noun) instanceof String signed) {
            answer = new GatewayAnswer(members);
            return Bytes.wrap((text.substring(0, start) + signed + text.substring(end)).getBytes(UTF_8));
        } else if (members.get("detail") instanceof String detail) {
            throw refused("the gateway has sent no " + noun + ", only a problem: " + LogText.of(detail), null);
        } else if (text.startsWith("{\"")) {
            throw refused(
                    "not a " + noun + ": this is not a complete JSON object with the member '" + noun
                            + "'. Save the answer of a path that ends with /" + noun + " unchanged",
                    null);
        }
        doubtOtherJson(text, noun);
        return Bytes.wrap(given);
    }

    /** For a text that is not a gateway's answer. Parsers differ in what they accept, but none finds a member without a quote. */
    public void doubtOtherJson(String text, String noun) {
        int start = text.indexOf('{');
        int end = text.lastIndexOf('}');
        String braced = start < 0 ? "" : text.substring(start, end > start ? end + 1 : text.length());
        if (braced.contains("\"") || braced.matches("(?s)\\{\\s*}.*")) {
            trust.doubt("the text in braces may be forged: it is not a gateway's answer. Check a file with only the "
                    + noun);
        }
    }

    /** Removes what a mail program may have added only if that is necessary, because values may have invisible characters, too. */
    private Map<String, Object> membersOf(String json, String noun) {
        Map<String, Object> members = JsonText.readExactly(json);
        if (!members.isEmpty()) {
            return members;
        }
        Map<String, Object> cleaned =
                JsonText.readExactly(TextFiles.pasted(json.getBytes(UTF_8)).replaceAll(LINE_BREAK, ""));
        // A space in place of each break changes nothing between two values, but shows up within one.
        Map<String, Object> spaced = new HashMap<>(JsonText.readExactly(
                json.replaceAll(WITHIN_ESCAPE + LINE_BREAK, "").replaceAll(LINE_BREAK, " ")));
        spaced.replace(noun, cleaned.get(noun));
        if (cleaned.get(noun) instanceof String && !spaced.equals(cleaned)) {
            trust.doubt(
                    "the gateway's answer may be forged: its values have line breaks or invisible characters that are not signed. Save it unchanged");
        }
        return cleaned;
    }

    GatewayAnswer answer() {
        return answer;
    }

    /** Refuses the file if a member of the answer contradicts the proof or receipt. */
    void compareMembers(String noun, Function<String, Verdict> comparison) {
        for (String member : answer.members().keySet()) {
            verdict = verdict.and(comparison.apply(member));
            if (verdict == Verdict.CONTRADICTED) {
                throw refused(
                        "the member '" + LogText.of(member) + "' contradicts the " + noun
                                + ". To see what is signed, check the output of 'jq -r ." + noun + "'",
                        null);
            }
        }
        if (verdict == Verdict.UNVERIFIED) {
            trust.doubt("the gateway's answer may be forged: the " + noun
                    + " does not confirm all of it. Check the output of 'jq -r ." + noun + "', and rely only on that");
        }
    }

    void print(Map<String, Object> proven) {
        if (verdict == Verdict.UNVERIFIED) {
            proven.put("answerVerified", false);
        }
        JsonText.print(trust.concluded(proven), spec.commandLine().getOut());
        if (!answer.members().isEmpty()) {
            spec.commandLine()
                    .getErr()
                    .println(spec.root().name()
                            + ": rely on this output only: the other members of the gateway's answer are not signed");
        }
    }

    /** The error for a file that proves nothing. The cause may be null. */
    public CliException refused(String why, Exception cause) {
        return CliException.mistake(Text.quote(file) + ": " + why, cause);
    }
}
