package dev.quorate.objects.codec;

import java.lang.classfile.CodeElement;
import java.lang.classfile.constantpool.LoadableConstantEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Searches bytecode for a call into the JDK. It follows calls and lambdas, but no overriding methods, so it may miss one. */
final class CallSearch {
    private final Deque<List<MethodCode>> unread = new ArrayDeque<>();
    private final Set<MethodCode> seen = new LinkedHashSet<>();
    private List<MethodCode> path = List.of();

    private CallSearch() {}

    /** The shortest chain of calls from a root to a wanted method; empty if there is none. */
    static List<MethodCode> find(
            ClassLoader loader,
            List<MethodCode> roots,
            Predicate<MethodCode> isFollowed,
            Predicate<MethodCode> isWanted) {
        return new CallSearch().run(loader, roots, isFollowed, isWanted);
    }

    /** The roots and all methods outside the JDK that the search reaches from them, nearest first. */
    static List<MethodCode> reachable(ClassLoader loader, List<MethodCode> roots, Predicate<MethodCode> isFollowed) {
        CallSearch search = new CallSearch();
        search.run(loader, roots, isFollowed, code -> false);
        return search.seen.stream().filter(code -> !code.isInJdk()).toList();
    }

    private List<MethodCode> run(
            ClassLoader loader,
            List<MethodCode> roots,
            Predicate<MethodCode> isFollowed,
            Predicate<MethodCode> isWanted) {
        roots.forEach(this::reach);
        while (!unread.isEmpty()) {
            path = unread.remove();
            MethodCode code = path.getLast();
            if (code.isInJdk()) {
                if (isWanted.test(code)) {
                    return path;
                }
            } else if (isFollowed.test(code)) {
                code.read(loader).forEach(this::follow);
            }
        }
        return List.of();
    }

    private void reach(MethodCode code) {
        if (seen.add(code)) {
            unread.add(Stream.concat(path.stream(), Stream.of(code)).toList());
        }
    }

    private void follow(CodeElement instruction) {
        if (instruction instanceof InvokeInstruction call) {
            reach(MethodCode.of(call.method()));
        } else if (instruction instanceof InvokeDynamicInstruction call) {
            for (LoadableConstantEntry argument :
                    call.invokedynamic().bootstrap().arguments()) {
                if (argument instanceof MethodHandleEntry lambda) {
                    reach(MethodCode.of(lambda.reference()));
                }
            }
        }
    }
}
