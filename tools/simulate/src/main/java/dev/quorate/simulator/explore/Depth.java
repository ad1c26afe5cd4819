package dev.quorate.simulator.explore;

/**
 * How far a search goes, in disturbed rounds of one history.
 *
 * @param safety up to here it visits every state, compares what the replicas have committed, and plays each state of a single
 *     party under all checkers at least once
 * @param progress up to here it plays every final state of the whole cluster, and demands progress from it
 */
public record Depth(int safety, int progress) {
    /** Every round may be disturbed: the world is searched to its end. */
    public static final int ALL = Integer.MAX_VALUE;

    /** What {@code simulate explore} searches by default. */
    public static final Depth QUICK = new Depth(1, 0);

    public Depth {
        progress = Math.min(progress, safety);
    }

    /** A number, or "all". */
    public static String words(int depth) {
        return depth == ALL ? "all" : Integer.toString(depth);
    }
}
