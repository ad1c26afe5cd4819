package dev.quorate.benchmark.compare;

import java.io.IOException;
import java.util.List;

/** The servers of one system on this machine. */
public interface Servers {
    String name();

    /** Throws if one has ended. */
    List<Member> members() throws IOException;

    Member.Usage usageOf(Member member) throws IOException;

    /** Does the writes that they would otherwise put off until some later load. */
    default void checkpoint() throws IOException, InterruptedException {}
}
