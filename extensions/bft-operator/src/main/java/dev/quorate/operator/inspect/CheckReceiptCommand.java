package dev.quorate.operator.inspect;

import dev.quorate.core.InvalidProofException;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.objects.DecodedCall;
import dev.quorate.objects.EntryProof;
import dev.quorate.objects.codec.Untyped;
import dev.quorate.objects.inspect.JournalEntries;
import dev.quorate.objects.inspect.States;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code check-receipt}. */
@Command(
        name = "check-receipt",
        description = {"Check a receipt, and print its call and outcome as JSON. Works offline, without a key."},
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the call has returned the result that is printed",
            "2:the receipt is invalid or doubtful, or the arguments are invalid",
            "3:the receipt is valid, but the call threw, failed, was refused or has lost its result"
        })
public class CheckReceiptCommand implements Callable<Integer> {
    protected static final int UNSUCCESSFUL = 3;

    @Mixin
    private Evidence evidence;

    @Option(
            names = "--journal",
            paramLabel = "EXPORT",
            description =
                    "Confirm the receipt by its entry in a current journal export, rather than by its signatures, and print that entry.")
    private Path journal;

    private final Supplier<? extends ReplicatedService> service;

    public CheckReceiptCommand() {
        this(() -> null);
    }

    /** @param service decodes a read of a stored collection, whose receipt has no declarations */
    public CheckReceiptCommand(Supplier<? extends ReplicatedService> service) {
        this.service = service;
    }

    @Override
    public Integer call() throws IOException {
        ExecutedCall call;
        try {
            Receipt receipt = Receipt.decode(evidence.unwrap(evidence.read("receipt", Receipt.MAX_BYTES), "receipt"));
            if (journal != null) {
                return confirm(receipt);
            }
            call = receipt.check(evidence.trust().history());
        } catch (InvalidProofException e) {
            throw evidence.refused(e.getMessage(), e);
        }
        DecodedCall decoded = DecodedCall.of(call);
        String wrong = contradiction(call, evidence.answer().members()).orElse(null);
        Map<String, Object> described = show(call);
        boolean isDecoded = !described.containsKey("resultBytes");
        evidence.compareMembers(
                "receipt",
                member -> member.equals(wrong)
                        ? Verdict.CONTRADICTED
                        : evidence.answer()
                                .compare(member, decoded)
                                .and(isDecoded || !member.equals("result") ? Verdict.VERIFIED : Verdict.UNVERIFIED));

        Map<String, Object> shown = evidence.trust().describe(call);
        shown.putAll(described);
        evidence.print(shown);
        return exitCode(described);
    }

    private int confirm(Receipt receipt) throws IOException, InvalidProofException {
        if (!evidence.answer().members().isEmpty()) {
            throw evidence.refused("--journal takes a bare receipt: check the output of 'jq -r .receipt'", null);
        }
        Map<String, Object> entry = JournalEntries.show(
                ReceiptInJournal.confirm(receipt, journal, evidence.cluster().clusterId(), evidence.trust()));
        evidence.print(entry);
        return exitCode(entry);
    }

    /** An answer in a service's own format is a result like any other: only a subclass can know that it means a failure. */
    protected int exitCode(Map<String, Object> shown) {
        return List.of("returned", "answered").contains(shown.get("outcome")) ? 0 : UNSUCCESSFUL;
    }

    /** The members that tell of the operation and its outcome. */
    protected Map<String, Object> show(ExecutedCall call) {
        return EntryProof.entriesIn(call)
                .map(this::showRead)
                .orElseGet(() -> DecodedCall.of(call).toMap());
    }

    private Map<String, Object> showRead(ProvenEntries proven) {
        States state = new States();
        CheckProofCommand.declarationsOf(service).forEach(state::learn);
        Map<String, Object> shown = Untyped.object("method", "Entries.read", "outcome", "returned");
        shown.putAll(state.proven(proven));
        return shown;
    }

    /** The name of a member of a gateway's answer that contradicts a reply in the service's own format. The answer is empty for a bare receipt. */
    protected Optional<String> contradiction(ExecutedCall call, Map<String, Object> answer) {
        return Optional.empty();
    }
}
