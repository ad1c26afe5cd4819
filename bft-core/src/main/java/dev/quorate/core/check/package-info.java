/**
 * Checks a service's code for determinism before it runs.
 *
 * <p>{@link dev.quorate.core.check.ServiceCheck} starts a {@code Search} at the methods that replicas run. A {@code MethodWalk} turns
 * each method into {@code Flow}s, along which objects travel forwards and uses backwards, as in an inclusion-based points-to
 * analysis that ignores calling contexts. {@code Calls} finds the target of each call. The search does not enter the JDK, Quorate or
 * code that somebody vouches for: {@code TrustedCalls} judges such a call by the list of {@code SafeMembers}. Objects that exist
 * before the first call are taken from the running JVM, and the {@code Heap} decides which of them are state that nothing saves.
 *
 * <p>The check looks for mistakes, and is no sandbox. Its verdict is local, so no replicated result may depend on it.
 */
package dev.quorate.core.check;
