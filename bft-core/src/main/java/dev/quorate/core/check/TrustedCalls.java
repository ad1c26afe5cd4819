package dev.quorate.core.check;

import dev.quorate.core.check.Referent.Closure;
import dev.quorate.core.check.Referent.Text;
import java.io.PrintStream;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/** Stands in for the code that the search does not enter. It judges each call into the JDK, and guesses what becomes of the operands. */
final class TrustedCalls {
    /** The classes whose methods only compute a value from their operands. */
    private static final Pattern PURE = Pattern.compile(
            "java\\.(lang\\.(String|Math|Boolean|Character|Integer|Long|Double)|math\\..*|time\\..*|util\\.(UUID|concurrent\\.TimeUnit))");

    private static final Set<String> MAKING_TEXT =
            Set.of("toString", "valueOf", "append", "format", "formatted", "print", "stringPlus");

    /** These fill an array, or return a view that may, though {@link SafeMembers} lists no change. */
    private static final Set<String> WRITING_TO_ARRAYS = Set.of("wrap", "asList", "getChars");

    /** The classes of Quorate that talk to a cluster. */
    private static final Set<String> CLIENTS =
            Set.of("dev.quorate.core.BftClient", "dev.quorate.core.ClusterFolder", "dev.quorate.objects.ObjectClient");

    private final Search search;
    /** The messages of unchecked exceptions, which become a result only if a method declares or reads them. */
    private final Flow messages;

    private final List<Class<?>> declaredExceptions = new ArrayList<>();

    TrustedCalls(Search search) {
        this.search = search;
        this.messages = search.newFlow();
    }

    static boolean isLogging(Call call) {
        return Trust.isOfLogging(call.owner())
                || (call.owner() == PrintStream.class && !call.isConstructor())
                || (call.owner() == IO.class && call.name().startsWith("print"))
                || (Throwable.class.isAssignableFrom(call.owner())
                        && call.name().equals("printStackTrace"));
    }

    /** The message of such an exception reaches the client. */
    void declare(Class<?> exception) {
        declaredExceptions.add(exception);
    }

    void invoke(Call call) {
        boolean isOfJdk = Trust.isOfJdk(call.owner());
        Optional<SafeMembers.Entry> safe = isOfJdk ? SafeMembers.find(call) : Optional.of(SafeMembers.Entry.READS);
        if (safe.isEmpty() || (isOfJdk && WRITING_TO_ARRAYS.contains(call.name()))) {
            call.operands()
                    .forEach(operand ->
                            search.calls.forEachHeld(operand, Object.class, held -> held.isOutOfSight = true));
        }
        if (safe.isEmpty() || CLIENTS.contains(call.owner().getName())) {
            refuse(call);
            return;
        }
        TextRule.of(call).ifPresent(rule -> call.result().whenItMatters(() -> checkText(call, rule)));
        markUses(call, safe.get());
        passOn(call, safe.get());
        if (MAKING_TEXT.contains(call.name())) {
            Flow text = isPure(call) || buildsNewText(call) ? call.result() : search.newMatteringFlow();
            text.whenItMatters(() -> call.operands().forEach(each -> each.uses.add(Flow.Use.BECOMES_TEXT)));
        }
    }

    private void refuse(Call call) {
        Hazard hazard = Hazard.ofMember(call.toString());
        call.product().computeFrom(call.arguments());
        search.reportUse(call.site(), hazard, call.toString(), call.product());
        if (!hasResult(call) && !call.isConstructor()) {
            call.result().markAsMattering();
        }
    }

    private void checkText(Call call, TextRule rule) {
        Facts<Referent> texts = call.operands().get(rule.operand()).referents;
        texts.observe(referent -> {
            if (referent instanceof Text text) {
                judge(call, rule, text);
            }
        });
        search.whenSettled(() -> {
            if (texts.known().stream().noneMatch(Text.class::isInstance)) {
                judge(call, rule, Text.UNKNOWN);
            }
        });
    }

    private void judge(Call call, TextRule rule, Text text) {
        rule.hazardOf(text).ifPresent(hazard -> search.report(call.site(), hazard, call.toString()));
    }

    private static boolean hasResult(Call call) {
        return !call.type().returnType().equals(ConstantDescs.CD_void);
    }

    private static boolean isPure(Call call) {
        return hasResult(call)
                && (call.name().equals("toString")
                        || PURE.matcher(call.owner().getName()).matches());
    }

    /** Whether it only reads a map's entry, a size or an atomic, as code does that logs a counter. */
    private static boolean isLookUp(Call call, SafeMembers.Entry entry) {
        return (Map.class.isAssignableFrom(call.owner()) && call.name().startsWith("get"))
                || (Held.isView(call.owner()) && call.name().equals("size"))
                || (call.owner().getPackageName().equals("java.util.concurrent.atomic")
                        && hasResult(call)
                        && entry.changedOperand() < 0);
    }

    /** Some compilers concatenate strings in this way. */
    private static boolean buildsNewText(Call call) {
        return call.owner() == StringBuilder.class
                && (call.name().equals("append") || call.isConstructor())
                && call.operands().getFirst().isNew;
    }

    private void markUses(Call call, SafeMembers.Entry entry) {
        if (Throwable.class.isAssignableFrom(call.owner()) && call.name().endsWith("Message")) {
            messages.sharesUsesOf(call.result());
        }
        if (isPure(call)) {
            call.result().computeFrom(call.operands());
            return;
        } else if (isLookUp(call, entry)) {
            call.result().computeFrom(call.operands());
            call.result().readFrom(call.operands().getFirst().place());
            return;
        } else if (buildsNewText(call)) {
            call.result().isNew = true;
            call.result().computeFrom(call.operands());
            call.operands().getFirst().whenItMatters(call.result()::markAsMattering);
            return;
        } else if (isUndeclaredException(call)) {
            call.arguments().forEach(argument -> argument.sharesUsesOf(messages));
            return;
        }
        boolean fillsArray = call.type().parameterList().stream().anyMatch(ClassDesc::isArray);
        for (int i = call.isConstructor() ? 1 : 0; i < call.operands().size(); i++) {
            Flow operand = call.operands().get(i);
            if (i == entry.changedOperand() && !(fillsArray && call.hasReceiver())) {
                // An increment reads its counter only if somebody uses the sum.
                call.result().whenItMatters(operand::markAsMattering);
            } else if (i > 0 && entry.changedOperand() == 0) {
                operand.storeIn(call.operands().getFirst().place());
                call.operands().getFirst().passTextTo(operand);
            } else {
                operand.markAsMattering();
            }
        }
    }

    private boolean isUndeclaredException(Call call) {
        return call.isConstructor()
                && (RuntimeException.class.isAssignableFrom(call.owner()) || call.owner() == AssertionError.class)
                && Trust.isOfJdk(call.owner())
                && declaredExceptions.stream()
                        .noneMatch(type -> type.isAssignableFrom(call.owner())
                                || call.owner().isAssignableFrom(type));
    }

    /** Whatever the method can get from its operands, it may return, keep, or pass to their callbacks. */
    private void passOn(Call call, SafeMembers.Entry entry) {
        Flow exchanged = search.newFlow();
        for (int i = call.isConstructor() ? 1 : 0; i < call.operands().size(); i++) {
            int index = i;
            call.operands().get(i).referents.observe(referent -> take(call, index, referent, entry, exchanged));
        }
        ClassDesc returned = call.type().returnType();
        if (returned.equals(ConstantDescs.CD_String)) {
            call.result().referents.add(Text.UNKNOWN);
        } else if (returnsContainer(call)) {
            search.putInto(call.result(), exchanged);
            call.operands().forEach(call.result()::passTextTo);
        } else if (!returned.isPrimitive()) {
            exchanged.referents.observe(call.result().referents::add);
        }
        if (call.isConstructor() || (call.hasReceiver() && entry.changedOperand() == 0)) {
            search.putInto(call.operands().getFirst(), exchanged);
        }
    }

    private void take(Call call, int index, Referent referent, SafeMembers.Entry entry, Flow exchanged) {
        boolean isReceiver = index == 0 && call.hasReceiver();
        Class<?> declared = isReceiver ? call.owner() : parameterType(call, index);
        switch (referent) {
            case Text _ -> {}
            case Closure closure -> {
                if (!isReceiver) {
                    search.calls.callBack(closure, exchanged);
                }
                exchanged.referents.add(closure);
            }
            case Held held
            when declared == Object.class && index != entry.changedOperand() && !isCopy(call) ->
                exchanged.referents.add(held);
            case Held held
            when held.isReachedAs(declared) || (held.type().isArray() && declared.isArray()) -> {
                if (changes(call, held, isReceiver, index == entry.changedOperand())) {
                    held.change(call.site());
                }
                open(call, held, declared, isReceiver, exchanged);
            }
            case Held held -> exchanged.referents.add(held);
        }
    }

    private boolean changes(Call call, Held held, boolean isReceiver, boolean isChangedOperand) {
        if (search.classes.isTrusted(held.type())) {
            return isChangedOperand || held.value instanceof Iterator || held.value instanceof RandomGenerator;
        }
        // The user's own method is searched instead.
        return isChangedOperand && (isReceiver ? !search.calls.isOverridden(held.type(), call) : !isCopy(call));
    }

    private static boolean isCopy(Call call) {
        return call.name().equals("clone") || call.name().equals("arraycopy");
    }

    /** The method works on a held object, and not only on a container around it. */
    private void open(Call call, Held held, Class<?> declared, boolean isReceiver, Flow exchanged) {
        search.heap.contents(held).forEach(exchanged.referents::add);
        search.heap
                .comparatorOf(held)
                .ifPresent(order -> search.calls.callBack(call.site(), order, Comparator.class, exchanged));
        if (declared.isInstance(held.value) && (!isReceiver || held.isLambda() || !declared.isInterface())) {
            search.calls.callBack(call.site(), held, declared, exchanged);
        }
        boolean mayGiveEntry = held.value instanceof Map && declared == Iterator.class;
        if (isReceiver && held.isContainer() && (mayGiveEntry || Held.isView(resultType(call)))) {
            call.result().referents.add(held);
        }
    }

    /** Whether the result is a collection or a map, and not an element of one. */
    private static boolean returnsContainer(Call call) {
        Class<?> type = resultType(call);
        return call.name().equals("collect")
                || Collection.class.isAssignableFrom(type)
                || Map.class.isAssignableFrom(type);
    }

    private static Class<?> resultType(Call call) {
        return Classes.load(call.type().returnType(), call.owner()).orElse(Object.class);
    }

    private static Class<?> parameterType(Call call, int operand) {
        ClassDesc type = call.type().parameterType(call.hasReceiver() ? operand - 1 : operand);
        return Classes.load(type, call.owner()).orElse(Object.class);
    }
}
