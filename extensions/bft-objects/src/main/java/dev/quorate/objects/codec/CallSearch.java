package dev.quorate.objects.codec;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Searches bytecode for a call into the JDK. It follows calls and lambdas, but no overriding methods, so it may miss one. */
final class CallSearch extends MethodVisitor {
    /** A method or a constructor, as class files name it. */
    record Code(String owner, String name, String descriptor) {
        boolean isInJdk() {
            return owner.startsWith("java/");
        }

        String simpleName() {
            return owner.replaceAll(".*[/$]", "") + "." + name;
        }
    }

    private final Deque<List<Code>> unread = new ArrayDeque<>();
    private final Set<Code> seen = new LinkedHashSet<>();
    private List<Code> path = List.of();

    private CallSearch() {
        super(Opcodes.ASM9);
    }

    /** The shortest chain of calls from a root to a wanted method; empty if there is none. */
    static List<Code> find(ClassLoader loader, List<Code> roots, Predicate<Code> isFollowed, Predicate<Code> isWanted) {
        return new CallSearch().run(loader, roots, isFollowed, isWanted);
    }

    /** The roots and all methods outside the JDK that the search reaches from them, nearest first. */
    static List<Code> reachable(ClassLoader loader, List<Code> roots, Predicate<Code> isFollowed) {
        CallSearch search = new CallSearch();
        search.run(loader, roots, isFollowed, code -> false);
        return search.seen.stream().filter(code -> !code.isInJdk()).toList();
    }

    private List<Code> run(ClassLoader loader, List<Code> roots, Predicate<Code> isFollowed, Predicate<Code> isWanted) {
        roots.forEach(this::reach);
        while (!unread.isEmpty()) {
            path = unread.remove();
            Code code = path.get(path.size() - 1);
            if (code.isInJdk()) {
                if (isWanted.test(code)) {
                    return path;
                }
            } else if (isFollowed.test(code)) {
                MethodCode.visit(loader, code.owner(), code.name(), code.descriptor(), this);
            }
        }
        return List.of();
    }

    private void reach(Code code) {
        if (seen.add(code)) {
            unread.add(Stream.concat(path.stream(), Stream.of(code)).toList());
        }
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        reach(new Code(owner, name, descriptor));
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        for (Object argument : arguments) {
            if (argument instanceof Handle lambda) {
                reach(new Code(lambda.getOwner(), lambda.getName(), lambda.getDesc()));
            }
        }
    }
}
