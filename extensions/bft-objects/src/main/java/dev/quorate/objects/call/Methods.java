package dev.quorate.objects.call;

import com.google.protobuf.CodedInputStream;
import dev.quorate.core.CallRules;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Decoder;
import dev.quorate.objects.codec.DefaultsBudget;
import dev.quorate.objects.codec.Evolution;
import dev.quorate.objects.codec.MethodShape;
import dev.quorate.objects.codec.ObjectFormat;
import dev.quorate.objects.codec.Shape;
import dev.quorate.objects.codec.UnknownCaseException;
import dev.quorate.objects.codec.Version;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The methods of a service. Finds the one that a client calls, also if the client has an earlier version of it. */
public final class Methods {
    public static final String NO_SUCH_METHOD = "The replicas have no such method.";
    public static final String NOT_READ =
            "The replicas have not read this call. A call with a receipt needs exactly the service's method and types: upgrade the client";

    /** In characters. A reason may quote the client's description. */
    private static final int MAX_REASON = 2_000;

    /** By how many characters a client's description may exceed the longest of this version. Parsing it takes the service's thread. */
    private static final int MAX_SURPLUS = 16 << 10;

    private static final String TOO_EARLY =
            ". If the call uses something marked with @SinceVersion, raise the service version first";
    private static final String RAISE_FIRST =
            "if the client is newer, upgrade the replicas and raise the service version first. The mismatch: ";

    private final IntFunction<List<String>> objects;
    private final int version;
    private final SortedMap<Long, Signature> byId = new TreeMap<>();
    private final SortedMap<String, Signature> byDescription = new TreeMap<>();

    /** By the descriptions whose arguments a method gets exactly as they are written. */
    private final SortedMap<String, Form> forms = new TreeMap<>();
    /** The methods that exist in each version that was in effect so far. */
    private final Map<Integer, Methods> byVersion = new ConcurrentSkipListMap<>();

    private int maxDescription;

    /** A method, the form in which a client sends its arguments, what precedes them, and what the reply says about the result. */
    private record Form(Signature signature, Signature sent, Bytes head, String resultShape) {
        Call read(Bytes operation, Codec.Source in) throws IOException {
            Object[] arguments = Decoder.readAll(sent.parameters(), in);
            if (!Arrays.equals(sent.call(head, arguments), operation.unsafeArray())) {
                throw new IOException("the arguments are written in another way");
            }
            return new Call(signature, arguments, Optional.of(resultShape));
        }
    }

    /** A method, and how to read the arguments of an earlier version of it. */
    private record Match(Signature signature, List<Decoder<Object>> parameters, String resultShape) {}

    /** A call whose method is known, and whose arguments have not been read. So none of the service's code has run yet. */
    public record Found(Signature signature, CallRules rules, Step<Call> arguments) {
        public Call read() throws OperationRefusedException {
            return refusingMistakes(rules, false, arguments);
        }
    }

    /** A step in reading a call. */
    interface Step<T> {
        T take() throws IOException, OperationRefusedException;
    }

    /** @param objects the names that a refusal of the first format lists, in a version of the service */
    public Methods(IntFunction<List<String>> objects) {
        this(objects, Version.NEWEST);
    }

    private Methods(IntFunction<List<String>> objects, int version) {
        this.version = version;
        this.objects = objects;
    }

    public void add(Signature signature) {
        Signature twin = byDescription.put(signature.description(), signature);
        if (twin != null && !twin.method().getName().equals(signature.method().getName())) {
            throw new UnfitException("two methods are known as " + signature.description() + ": rename one");
        }
        byId.put(signature.id(), signature);
        forms.put(signature.description(), new Form(signature, signature, signature.head(), ""));
        for (Signature form : signature.forms().toList()) {
            forms.computeIfAbsent(
                    form.sentDescription(),
                    sent -> new Form(signature, form, ObjectFormat.head(sent), signature.replyShape()));
        }
        maxDescription = Math.max(maxDescription, signature.description().length() + MAX_SURPLUS);
        byVersion.clear();
    }

    /** Those that exist in a version of the service. */
    public Methods in(int version) {
        return byVersion.computeIfAbsent(version, _ -> {
            Methods existing = new Methods(objects, version);
            byId.values().stream()
                    .filter(signature -> signature.since() <= version)
                    .map(signature -> signature.in(version))
                    .forEach(existing::add);
            return existing;
        });
    }

    /** What decides results, but is in no method's shape: whether it only reads, its exceptions, and the forms in which it is called. */
    public String traits() {
        return Stream.concat(
                        byId.values().stream()
                                .map(each -> each.withExceptions()
                                        + each.subclasses().shapes()
                                        + (each.isReadOnly() ? " reads" : " writes")),
                        forms.values().stream().map(form -> form.sent().shape().toString()))
                .collect(Collectors.joining("\n"));
    }

    /** The name of the method that a client calls; empty if there is no such method. It reads no arguments. On any thread. */
    public Optional<String> nameOf(Bytes operation) {
        CodedInputStream in = CodedInputStream.newInstance(operation.unsafeArray());
        try {
            long id = in.readFixed64();
            if (id != ObjectFormat.DESCRIBED) {
                return byId.values().stream()
                        .flatMap(Signature::forms)
                        .filter(form -> form.id() == id)
                        .map(Signature::name)
                        .findFirst();
            }
            String description = in.readString();
            if (byDescription.containsKey(description)) {
                return Optional.of(byDescription.get(description).name());
            }
            return byId.values().stream()
                    .map(Signature::name)
                    .filter(name -> description.startsWith(name + "("))
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Finds the method of an operation. A receipt shows the client's own bytes, so these must be what the method gets: with another
     * description, components could be dropped, converted, or changed by a constructor. An earlier form only gains defaults.
     */
    public Found find(Operation operation) throws OperationRefusedException {
        if (operation.needsReceipt()
                && forms.values().stream().noneMatch(form -> Signature.begins(operation.bytes(), form.head()))) {
            throw new OperationRefusedException(
                    NOT_READ + (operation.rules().has(Versions.Feature.EXPLAINED_MISMATCHES) ? TOO_EARLY : ""));
        }
        return find(operation.bytes(), operation.rules());
    }

    /** Finds the method that a client calls. Its bytes may be hostile. */
    public Found find(Bytes operation, CallRules rules) throws OperationRefusedException {
        Codec.Source in = new Codec.Source(
                CodedInputStream.newInstance(operation.unsafeArray()),
                true,
                rules.has(Versions.Feature.CONTAINED_CALLS),
                false,
                new DefaultsBudget(version));
        return refusingMistakes(rules, true, () -> {
            long id = operation.length() < Long.BYTES ? 0 : in.in().readFixed64();
            return id == ObjectFormat.DESCRIBED
                    ? described(in.in().readString(), operation, in, rules)
                    : firstFormat(id, operation, in, rules);
        });
    }

    private Found described(String description, Bytes operation, Codec.Source in, CallRules rules) {
        Form form = forms.get(description);
        if (form != null) {
            return new Found(form.signature(), rules, () -> form.read(operation, in));
        } else if (description.length() > maxDescription) {
            throw new UnfitException(
                    "its description is longer than " + maxDescription + " characters: upgrade the client");
        }
        Match match = match(MethodShape.parse(description), rules, !rules.has(Versions.Feature.ADVICE_FOR_CALLERS));
        return new Found(match.signature(), rules, () -> {
            Object[] arguments = Decoder.readAll(match.parameters(), in);
            if (!in.in().isAtEnd()) {
                throw new IOException("bytes follow the arguments");
            }
            match.signature().describedCall(arguments); // Refuses what could not be written again.
            return new Call(match.signature(), arguments, Optional.of(match.resultShape()));
        });
    }

    /** A refusal cannot say which version a call needs, because replicas with earlier code must give the same one. */
    private static <T> T refusingMistakes(CallRules rules, boolean mayBeEarly, Step<T> step)
            throws OperationRefusedException {
        boolean explains = rules.has(Versions.Feature.EXPLAINED_MISMATCHES);
        try {
            return step.take();
        } catch (UnfitException e) {
            throw cannotServe(e.getMessage(), explains && mayBeEarly, rules);
        } catch (IOException | RuntimeException e) {
            throw explains && e instanceof UnknownCaseException
                    ? cannotServe(e.getMessage(), true, rules)
                    : new OperationRefusedException(
                            "The arguments of the call are malformed, or their types refuse them");
        }
    }

    private static OperationRefusedException cannotServe(String reason, boolean mayBeEarly, CallRules rules) {
        String text = reason.length() > MAX_REASON ? reason.substring(0, MAX_REASON) + "..." : reason;
        if (mayBeEarly) {
            text = rules.has(Versions.Feature.LEADING_REMEDIES) ? RAISE_FIRST + text : text + TOO_EARLY;
        }
        return new OperationRefusedException("The replicas cannot serve this client's call: " + text);
    }

    /** The reasons must stay as they are: a replica that replays a stored log compares its results with those in the log. */
    private Found firstFormat(long id, Bytes operation, Codec.Source in, CallRules rules)
            throws OperationRefusedException {
        Signature signature = byId.get(id);
        if (signature == null) {
            throw new OperationRefusedException(NO_SUCH_METHOD + " They have "
                    + String.join(", ", objects.apply(version)) + ", perhaps in another version than this client");
        }
        return new Found(signature, rules, () -> firstFormat(signature, operation, in));
    }

    private static Call firstFormat(Signature signature, Bytes operation, Codec.Source in)
            throws OperationRefusedException {
        try {
            Object[] arguments = Decoder.readAll(signature.parameters(), in);
            if (Arrays.equals(signature.firstFormat(arguments), operation.unsafeArray())) {
                return new Call(signature, arguments, Optional.empty());
            }
        } catch (IOException | RuntimeException e) {
            throw new OperationRefusedException("these are not the arguments of " + signature.withExceptions());
        }
        throw new OperationRefusedException(
                "the arguments of " + signature.withExceptions() + " are written in another way");
    }

    /** Throws an {@link UnfitException} unless this version serves clients that have the method with this description. */
    public void requireServes(String description) {
        MethodShape earlier = MethodShape.parse(description);
        Signature same = byDescription.get(earlier.withoutConstants().toString());
        if (same == null) {
            match(earlier, CallRules.newest(), true);
        } else {
            match(earlier, same, CallRules.newest(), true); // It may lack constants.
        }
    }

    private Match match(MethodShape earlier, CallRules rules, boolean advisesService) {
        List<Match> matches = new ArrayList<>();
        String reason = "the service has no such method. Rename a method with @KnownAs, and upgrade replicas before"
                + " clients";
        for (Signature signature : byDescription.values()) {
            if (signature.name().equals(earlier.name())
                    && signature.parameters().size() == earlier.parameters().size()) {
                try {
                    matches.add(match(earlier, signature, rules, advisesService));
                } catch (UnfitException e) {
                    reason = e.getMessage();
                }
            }
        }
        if (matches.size() != 1) {
            throw new UnfitException(matches.isEmpty() ? reason : "several overloads fit: keep the earlier method");
        }
        return matches.get(0);
    }

    private static Match match(MethodShape earlier, Signature signature, CallRules rules, boolean advisesService) {
        Evolution evolution = Evolution.forCalls(
                rules.has(Versions.Feature.CONTAINED_CALLS),
                rules.has(Versions.Feature.EXPLAINED_MISMATCHES),
                advisesService);
        List<Decoder<Object>> parameters = new ArrayList<>();
        for (Codec<Object> parameter : signature.parameters()) {
            int index = parameters.size();
            try {
                parameters.add(evolution.decoder(earlier.parameters().get(index), parameter));
            } catch (UnfitException e) {
                throw new UnfitException("parameter " + (index + 1) + ": " + e.getMessage());
            }
        }
        Optional<Shape> result = signature.result().map(Shape::of).map(Shape::withoutConstants);
        earlier.result().ifPresent(expected -> requireReadable(expected, result, rules));
        return new Match(
                signature,
                parameters,
                result.equals(earlier.result())
                        ? ""
                        : result.map(Shape::toString).orElseThrow());
    }

    private static void requireReadable(Shape expected, Optional<Shape> result, CallRules rules) {
        Optional<String> conflict = result.flatMap(now -> now.resultConflict(expected));
        if (result.isEmpty() || conflict.isPresent()) {
            String reason = conflict.filter(any -> rules.has(Versions.Feature.EXPLAINED_MISMATCHES))
                    .orElse("the result was " + expected.withoutConstants() + ", and is "
                            + result.map(Shape::toString).orElse("void") + " now");
            throw new UnfitException(reason + ": keep the earlier method beside the new one");
        }
    }
}
