package dev.quorate.core.check;

import dev.quorate.core.ReplicatedService;
import dev.quorate.core.check.Classes.Signature;
import dev.quorate.core.check.Classes.Target;
import dev.quorate.core.check.Referent.Closure;
import dev.quorate.core.check.Routine.Site;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Finds the methods that a call may run. A virtual call goes to the held objects that reach its receiver, and to every fitting class
 * of which the code creates an instance, as in rapid type analysis.
 */
final class Calls {
    private static final MethodTypeDesc TO_STRING = MethodTypeDesc.of(ConstantDescs.CD_String);

    private final Search search;
    private final Classes classes;
    private final Lambdas lambdas;
    private final TrustedCalls trusted;
    /** By each of their supertypes. */
    private final Map<Class<?>, Facts<Class<?>>> created = new HashMap<>();

    private final Map<Held, List<Closure>> closures = new HashMap<>();

    Calls(Search search) {
        this.search = search;
        this.classes = search.classes;
        this.lambdas = new Lambdas(classes);
        this.trusted = new TrustedCalls(search);
    }

    void invoke(Call call, boolean isVirtual) {
        if (TrustedCalls.isLogging(call)) {
            return;
        } else if (classes.isTrusted(call.owner())) {
            trusted.invoke(call);
            if (isVirtual) {
                dispatchToReferents(call, new HashSet<>());
            }
        } else if (isVirtual) {
            dispatch(call);
        } else {
            resolve(call.owner(), call).ifPresent(target -> run(target, call));
        }
    }

    private void dispatch(Call call) {
        call.operands().getFirst().markAsMattering();
        Optional<Target> declared = resolve(call.owner(), call);
        if (declared.flatMap(Target::code)
                .filter(code -> code.is(AccessFlag.PRIVATE))
                .isPresent()) {
            run(declared.get(), call);
            return;
        }
        Set<Object> receivers = new HashSet<>();
        dispatchToReferents(call, receivers);
        createdAs(call.owner()).observe(type -> {
            if (receivers.add(type)) {
                resolve(type, call).ifPresent(target -> run(target, withReceiver(call, search.newFlow())));
            }
        });
        search.whenSettled(() -> {
            if (receivers.isEmpty()) { // Trusted code or reflection has made the object.
                declared.ifPresent(target -> run(target, call));
                call.arguments().forEach(Flow::markAsMattering);
            }
        });
    }

    private void dispatchToReferents(Call call, Set<Object> receivers) {
        Flow receiver = call.operands().getFirst();
        receiver.referents.observe(referent -> {
            if (referent instanceof Closure closure && apply(closure, call)) {
                receivers.add(closure);
            }
        });
        forEachHeld(receiver, call.owner(), held -> {
            receivers.add(held);
            boolean isApplied = false;
            for (Closure closure : closuresOf(held, call.site())) {
                isApplied |= apply(closure, call);
            }
            if (!isApplied) {
                resolve(held.isLambda() ? call.owner() : held.type(), call)
                        // A call that names a trusted class has been judged already.
                        .filter(target -> target.code().isPresent() || !classes.isTrusted(call.owner()))
                        .ifPresentOrElse(
                                target -> run(target, withReceiver(call, flowOf(held))), () -> markUnlessTrusted(call));
            }
        });
    }

    private void markUnlessTrusted(Call call) {
        if (!classes.isTrusted(call.owner())) {
            call.arguments().forEach(Flow::markAsMattering);
        }
    }

    /** Reports the held objects of a type to which a value may refer. Any constant of an enum may come from outside. */
    void forEachHeld(Flow value, Class<?> type, Consumer<Held> action) {
        if (Enum.class.isAssignableFrom(type) && !classes.isTrusted(type)) {
            search.heap.constantsOf(type).forEach(action);
            return;
        }
        value.referents.observe(referent -> {
            if (referent instanceof Held held && type.isInstance(held.value)) {
                action.accept(held);
            }
        });
    }

    boolean isOverridden(Class<?> type, Call call) {
        return resolve(type, call).flatMap(Target::code).isPresent();
    }

    private Optional<Target> resolve(Class<?> type, Call call) {
        return classes.resolve(type, new Signature(call.name(), call.type().descriptorString()));
    }

    private void run(Target target, Call call) {
        Call resolved = call.on(target.owner());
        if (target.code().isPresent()) {
            search.enter(target.code().get(), resolved);
        } else if (!TrustedCalls.isLogging(resolved)) {
            trusted.invoke(resolved);
        }
    }

    private static Call withReceiver(Call call, Flow receiver) {
        List<Flow> operands = new ArrayList<>(call.operands());
        operands.set(0, receiver);
        return new Call(call.site(), call.owner(), call.name(), call.type(), operands, call.result());
    }

    Flow flowOf(Held held) {
        Flow flow = search.newFlow();
        flow.referents.add(held);
        return flow;
    }

    /** The JDK turns a value of this type into text. */
    void toText(Site site, Class<?> type, Flow value) {
        if (type == Date.class) {
            search.report(site, Hazard.DEFAULT_ZONE, "java.util.Date.toString");
        } else if (!classes.isTrusted(type)) {
            dispatch(new Call(site, type, "toString", TO_STRING, List.of(value), search.newMatteringFlow()));
        }
    }

    // --- calls from trusted code

    /** Notes that instances of a class exist. Trusted code may get one, and call any method that it knows. */
    void create(Site site, Class<?> type) {
        if (classes.isTrusted(type) || createdAs(type).known().contains(type)) {
            return;
        }
        for (Class<?> supertype : Classes.withSupertypes(type)) {
            createdAs(supertype).add(type);
            if (classes.isTrusted(supertype)) {
                callDeclared(site, type, search.newFlow(), supertype, _ -> true, search.newFlow());
            }
        }
    }

    private Facts<Class<?>> createdAs(Class<?> type) {
        return created.computeIfAbsent(type, _ -> search.newFacts());
    }

    /**
     * Trusted code calls a held object through one of its types.
     *
     * @param exchanged what it may pass, and gets back
     */
    void callBack(Site site, Held held, Class<?> known, Flow exchanged) {
        closuresOf(held, site).forEach(closure -> callBack(closure, exchanged));
        if (!held.isLambda()) {
            for (Class<?> supertype : Classes.withSupertypes(known)) {
                // A service's methods are entry points. From here, a snapshot would seem to use all that they do.
                if (!(Trust.isOfQuorate(supertype) && ReplicatedService.class.isAssignableFrom(supertype))) {
                    callDeclared(site, held.type(), flowOf(held), supertype, _ -> true, exchanged);
                }
            }
        }
    }

    void callBack(Closure closure, Flow exchanged) {
        closure.parameters().forEach(parameter -> exchanged.referents.observe(parameter.referents::add));
        closure.result().referents.observe(exchanged.referents::add);
        closure.result().markAsMattering();
    }

    /** Calls the user's code for the methods that one type declares. Whether {@code toString} matters is decided by its callers. */
    void callDeclared(
            Site site, Class<?> type, Flow object, Class<?> declaring, Predicate<String> isCalled, Flow exchanged) {
        if (classes.isTrusted(type)) {
            return;
        }
        for (Signature signature : classes.signatures(declaring)) {
            if (!signature.name().equals("toString") && isCalled.test(signature.name())) {
                classes.resolve(type, signature)
                        .flatMap(Target::code)
                        .filter(code -> !code.is(AccessFlag.STATIC))
                        .ifPresent(code -> callFromOutside(site, code, object, exchanged));
            }
        }
    }

    /** Calls a method with arguments that are unknown, apart from what is exchanged. The object is ignored if it is static. */
    void callFromOutside(Site site, Code code, Flow object, Flow exchanged) {
        MethodTypeDesc type = code.model().methodTypeSymbol();
        List<Flow> operands = new ArrayList<>(code.is(AccessFlag.STATIC) ? List.of() : List.of(object));
        for (ClassDesc parameter : type.parameterList()) {
            operands.add(search.newOutsideValue(parameter));
            exchanged.referents.observe(operands.getLast().referents::add);
        }
        Flow result = search.newMatteringFlow();
        result.referents.observe(exchanged.referents::add);
        search.enter(code, new Call(site, code.owner(), code.name(), type, operands, result));
    }

    // --- lambdas

    /** Creates a lambda. Its code counts as reached, because the search may lose sight of it in a container. */
    Closure closure(Site site, Class<?> host, InvokeDynamicInstruction creation, List<Flow> captured) {
        DirectMethodHandleDesc method =
                (DirectMethodHandleDesc) creation.bootstrapArgs().get(1);
        List<Flow> operands = new ArrayList<>(captured);
        for (int i = captured.size(); i < method.invocationType().parameterCount(); i++) {
            operands.add(search.newOutsideValue(method.invocationType().parameterType(i)));
        }
        List<Flow> parameters = List.copyOf(operands.subList(captured.size(), operands.size()));
        Closure closure = new Closure(creation.name().stringValue(), parameters, search.newFlow());
        Classes.load(method.owner(), host).ifPresent(owner -> {
            if (method.kind() == DirectMethodHandleDesc.Kind.CONSTRUCTOR) {
                create(site, owner);
                operands.addFirst(closure.result());
            }
            MethodTypeDesc type = MethodTypeDesc.ofDescriptor(method.lookupDescriptor());
            invoke(
                    new Call(site, owner, method.methodName(), type, operands, closure.result()),
                    method.kind() == DirectMethodHandleDesc.Kind.VIRTUAL
                            || method.kind() == DirectMethodHandleDesc.Kind.INTERFACE_VIRTUAL);
        });
        return closure;
    }

    private List<Closure> closuresOf(Held held, Site site) {
        if (!held.isLambda() || Trust.isOfQuorate(held.type())) {
            return List.of();
        } else if (!closures.containsKey(held)) {
            List<Closure> found = new ArrayList<>();
            closures.put(held, found);
            for (Lambdas.Source source : lambdas.sourcesOf(held)) {
                List<Flow> captured =
                        search.newFlows(source.instruction().typeSymbol().parameterCount());
                List<Field> captures = lambdas.captures(held.type());
                for (int i = 0; i < captures.size() && !classes.isTrusted(held.type()); i++) {
                    Flow value = captured.get(i);
                    search.heap.slot(held, captures.get(i)).ifPresent(slot -> search.heap.read(slot, site, value));
                }
                Closure closure = closure(site, source.host(), source.instruction(), captured);
                closure.result().markAsMattering();
                found.add(closure);
            }
        }
        return closures.get(held);
    }

    /** Connects a call to a lambda. Returns false if it calls another method. */
    private static boolean apply(Closure closure, Call call) {
        List<Flow> arguments = call.arguments();
        if (!closure.method().equals(call.name()) || closure.parameters().size() != arguments.size()) {
            return false;
        }
        for (int i = 0; i < arguments.size(); i++) {
            arguments.get(i).into(closure.parameters().get(i));
        }
        closure.result().into(call.result());
        return true;
    }

    TrustedCalls trusted() {
        return trusted;
    }
}
