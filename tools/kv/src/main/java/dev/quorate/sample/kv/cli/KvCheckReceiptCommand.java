package dev.quorate.sample.kv.cli;

import dev.quorate.core.CallKey;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.Untyped;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.inspect.CheckReceiptCommand;
import dev.quorate.sample.kv.FormatException;
import dev.quorate.sample.kv.KvResult;
import dev.quorate.sample.kv.format.KvOperation;
import dev.quorate.sample.kv.format.OperationFormat;
import dev.quorate.sample.kv.format.ResultFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** {@code kv check-receipt}, which also decodes the calls of the commands that have {@code --receipt} or {@code --proof}. */
@Command(name = "check-receipt")
final class KvCheckReceiptCommand extends CheckReceiptCommand {
    @Override
    protected Map<String, Object> show(ExecutedCall call) {
        try {
            Map<String, Object> shown = operation(OperationFormat.decode(call.operation()));
            shown.putAll(
                    call.outcome() == CallKey.Outcome.Kind.RETURNED
                            ? outcome(ResultFormat.decode(call.value()))
                            : super.show(call));
            shown.remove("callBytes");
            return shown;
        } catch (FormatException e) {
            Map<String, Object> shown = super.show(call);
            // The store also refuses operations that it cannot decode.
            Stream.of(KvResult.Reason.values())
                    .map(KvResult.Refused::new)
                    .filter(refusal -> "answered".equals(shown.get("outcome"))
                            && call.value().equals(Bytes.wrap(ResultFormat.encode(refusal))))
                    .forEach(refusal -> shown.putAll(Untyped.object(
                            "outcome", "refused", "reason", refusal.reason().name())));
            return shown;
        }
    }

    /** A comparison that failed, or the deletion of an absent key, has the exit code of its own command. */
    @Override
    protected int exitCode(Map<String, Object> shown) {
        boolean isConditional =
                Stream.of("compare-and-set", "delete").anyMatch(name -> name.equals(shown.get("method")));
        return isConditional && Boolean.FALSE.equals(shown.get("result")) ? UNSUCCESSFUL : super.exitCode(shown);
    }

    @Override
    protected Optional<String> contradiction(ExecutedCall call, Map<String, Object> answer) {
        return KvApi.contradiction(call, answer);
    }

    private static Map<String, Object> operation(KvOperation operation) throws FormatException {
        return switch (operation) {
            case KvOperation.Put put -> method("put", put.key(), put.value());
            case KvOperation.Get get -> method("get", get.key());
            case KvOperation.Delete delete -> method("delete", delete.key());
            case KvOperation.CompareAndSet cas ->
                method("compare-and-set", cas.key(), cas.expected().orElse(null), cas.update());
            case KvOperation.Scan scan -> method("scan", scan.from(), scan.to().orElse(null));
            case KvOperation.Size _ -> method("size");
            case KvOperation.Noop _, KvOperation.Fill _, KvOperation.Migrate _ ->
                throw new FormatException("no command asks for a receipt of this operation");
        };
    }

    private static Map<String, Object> method(String name, Bytes... arguments) {
        Map<String, Object> shown = new LinkedHashMap<>(Map.of("method", name));
        shown.put(
                "arguments",
                Stream.of(arguments)
                        .map(each -> each == null ? null : Text.escape(each))
                        .toList());
        return shown;
    }

    private static Map<String, Object> outcome(KvResult result) throws FormatException {
        Map<String, Object> shown = new LinkedHashMap<>(Map.of("outcome", "returned"));
        switch (result) {
            case KvResult.Done _ -> shown.put("result", null);
            case KvResult.Applied applied -> shown.put("result", applied.applied());
            case KvResult.Value value ->
                shown.put("result", value.value().map(Text::escape).orElse(null));
            case KvResult.Page page -> {
                List<?> entries = page.entries().stream()
                        .map(entry ->
                                Untyped.object("key", Text.escape(entry.key()), "value", Text.escape(entry.value())))
                        .toList();
                shown.put("result", Untyped.object("entries", entries, "more", page.more()));
            }
            case KvResult.Count count -> shown.put("result", count.count());
            case KvResult.Refused refused -> {
                shown.put("outcome", "refused");
                shown.put("reason", refused.reason().name());
            }
            case KvResult.Padding _ -> throw new FormatException("the store gives no such result to this operation");
        }
        return shown;
    }
}
