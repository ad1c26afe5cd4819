package dev.quorate.objects.plain;

import java.util.IdentityHashMap;

/**
 * Finds the references of an array in an earlier version of it, each at most once. An insertion or a removal costs its length. It may
 * miss references that have moved, which costs its caller time only.
 */
@SuppressWarnings("ReferenceEquality") // It tracks objects by identity.
final class Alignment {
    static final int NEW = -1;

    private final Object[] before;
    private final Object[] now;
    /** How many references at the end are the same. */
    private final int suffix;

    private int nextBefore;
    private int nextNow;

    Alignment(Object[] before, Object[] now) {
        this.before = before;
        this.now = now;
        int same = 0;
        int most = Math.min(before.length, now.length);
        while (same < most && before[before.length - 1 - same] == now[now.length - 1 - same]) {
            same++;
        }
        this.suffix = same;
    }

    /** Where {@code now[index]} was before, or {@link #NEW}. Ask for each index in turn, and change {@code now} only up to it. */
    int originOf(int index) {
        if (index >= now.length - suffix) {
            return index - now.length + before.length;
        } else if (index == nextNow && (nextBefore == before.length - suffix || before[nextBefore] != now[index])) {
            skipDifference();
        }
        if (index < nextNow) {
            return NEW;
        }
        nextNow++;
        return nextBefore++;
    }

    /** Advances in both arrays to the nearest reference that they share. */
    private void skipDifference() {
        int endBefore = before.length - suffix;
        int endNow = now.length - suffix;
        IdentityHashMap<Object, Integer> seenBefore = new IdentityHashMap<>(2);
        IdentityHashMap<Object, Integer> seenNow = new IdentityHashMap<>(2);
        for (int b = nextBefore, n = nextNow; nextBefore < endBefore && (b < endBefore || n < endNow); b++, n++) {
            if (b < endBefore) {
                seenBefore.putIfAbsent(before[b], b);
                if (seenNow.containsKey(before[b])) {
                    moveTo(b, seenNow.get(before[b]));
                    return;
                }
            }
            if (n < endNow) {
                seenNow.putIfAbsent(now[n], n);
                if (seenBefore.containsKey(now[n])) {
                    moveTo(seenBefore.get(now[n]), n);
                    return;
                }
            }
        }
        moveTo(endBefore, endNow);
    }

    private void moveTo(int inBefore, int inNow) {
        nextBefore = inBefore;
        nextNow = inNow;
    }
}
