package dev.quorate.benchmark.tpcc;

import dev.quorate.benchmark.compare.Member;
import java.io.IOException;
import java.util.List;

/** Servers on this machine that run the application. */
interface Database {
    String name();

    /** Gives each write a new idempotency key. Thread-safe. */
    OrderEntry calls();

    Tables tables();

    /** Throws if one has ended. */
    List<Member> members() throws IOException;

    Member.Usage usageOf(Member member) throws IOException;

    /** Does the writes that it would otherwise put off until some later load. */
    default void checkpoint() throws IOException, InterruptedException {}
}
