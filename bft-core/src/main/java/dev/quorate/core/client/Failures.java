package dev.quorate.core.client;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Watch;
import dev.quorate.crypto.SignerException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** What the caller of a client is told when an invocation has no result. */
public final class Failures {
    private Failures() {}

    public static InvocationException of(Reason reason) {
        return new InvocationException(reason, message(reason));
    }

    /** The protocol knows why a call has failed. The cause of a refusal tells it from a refusal by the service. */
    public static InvocationException explained(Reason reason, String why) {
        boolean isRefusal = reason == Reason.REFUSED;
        InvocationException failure = isRefusal
                ? InvocationException.refused(why.getBytes(StandardCharsets.UTF_8))
                : new InvocationException(reason, why);
        failure.initCause(isRefusal ? new ConfigException(why) : new Explanation(why));
        return failure;
    }

    /** Returns whether the message of a timeout names another cause than missing replies. */
    public static boolean isExplained(InvocationException timeout) {
        return timeout.getCause() instanceof Explanation;
    }

    private static final class Explanation extends Exception {
        private static final long serialVersionUID = 1;

        private Explanation(String message) {
            super(message, null, false, false);
        }
    }

    /**
     * Says which replicas have given the same result. It blames none, since only a quorum could tell which are right.
     *
     * @param isOwn whether they disagree about the call that has failed, rather than an earlier one
     */
    public static String disagreement(boolean isOwn, Collection<List<ReplicaId>> groups, ClusterConfig config) {
        String numbers = groups.stream()
                .map(group -> group.stream()
                        .map(id -> config.replica(id).number())
                        .toList()
                        .toString())
                .collect(Collectors.joining(" against "));
        return "the replicas disagree about " + (isOwn ? "this" : "an earlier") + " call, and no answer has a quorum: "
                + numbers + ". Check that all run the same code, and that the service is deterministic."
                + " The call may have been executed, or may yet be";
    }

    /** What the cluster's answer means if it is no result. */
    public static InvocationException of(Result failure) {
        return failure.outcome() == Result.Outcome.REFUSED
                ? InvocationException.refused(failure.value().toArray())
                : of(reason(failure.outcome()));
    }

    /**
     * A timeout during which some replicas refused the connection. The cause says why.
     *
     * @param keyRefusals how many of them refused the client's key
     */
    public static InvocationException notConnected(String refusals, int keyRefusals) {
        InvocationException failure =
                new InvocationException(Reason.TIMEOUT, message(Reason.TIMEOUT) + ". Not connected: " + refusals);
        failure.initCause(
                keyRefusals > 0
                        ? new ConfigException(refusals, new KeyRefusedException(refusals, keyRefusals))
                        : new ConfigException(refusals));
        return failure;
    }

    /** A timeout of a client that has missed too many reconfigurations to catch up. */
    public static InvocationException outdated(Epoch own) {
        String why = "this client's configuration, of " + own
                + ", is too old for the replicas: restart it with the current cluster.yaml";
        InvocationException failure = new InvocationException(Reason.TIMEOUT, why);
        failure.initCause(new ConfigException(why));
        return failure;
    }

    /** Returns how many replicas were refusing the client's key when a call timed out, or 0 for any other failure. */
    public static int keyRefusals(InvocationException failure) {
        return failure.getCause() instanceof ConfigException unconnected
                        && unconnected.getCause() instanceof KeyRefusedException refused
                ? refused.replicas
                : 0;
    }

    private static final class KeyRefusedException extends Exception {
        private static final long serialVersionUID = 1;

        private final int replicas;

        private KeyRefusedException(String message, int replicas) {
            super(message, null, false, false);
            this.replicas = replicas;
        }
    }

    /** A watch has ended without an answer. */
    public static InvocationException ofWatch(Reason reason) {
        return new InvocationException(
                reason,
                reason == Reason.OVERLOADED
                        ? "too many watches are open: a client object may have " + Watch.MAX_PER_SESSION + ", a key "
                                + Watch.MAX_PER_CLIENT + ", and fewer if the replicas hold many for others."
                                + " Cancel some, or watch one range instead of many keys"
                        : "not enough replicas answered the watch in time: watch again from the same position");
    }

    /** The client has ended, since its state may be wrong. */
    public static InvocationException broken(Throwable cause) {
        InvocationException failure = new InvocationException(
                Reason.CLOSED, "the client failed unexpectedly and has been closed: reconnect (" + cause + ")");
        failure.initCause(cause);
        return failure;
    }

    /** The client's thread has not responded for a timeout. The stack trace of {@code where} is that thread's. */
    public static InvocationException blocked(Throwable where) {
        InvocationException failure = new InvocationException(
                Reason.TIMEOUT,
                "the clients' thread is blocked, and the cause shows where. The call may have been executed, or "
                        + "may yet be. Run blocking callbacks on another thread, with thenApplyAsync");
        failure.initCause(where);
        return failure;
    }

    /** The client has waited a timeout for its signer. */
    public static InvocationException unsigned(SignerException cause) {
        InvocationException failure = new InvocationException(
                Reason.TIMEOUT, cause.getMessage() + ". The call may have been executed, or may yet be");
        failure.initCause(cause);
        return failure;
    }

    /** A blocking call has given up. A new reason would break exhaustive switches, and programs do not retry this one. */
    public static InvocationException interrupted() {
        InvocationException failure = new InvocationException(
                Reason.CLOSED,
                "the thread was interrupted, so the call's outcome is unknown: it may have been executed, or may yet be");
        failure.initCause(new InterruptedException());
        return failure;
    }

    /** The cluster goes on without this client. */
    public static InvocationException notAdmitted() {
        return new InvocationException(
                Reason.CLOSED,
                "the cluster does not admit this client's key any more: it was removed, or has another key");
    }

    private static Reason reason(Result.Outcome outcome) {
        return switch (outcome) {
            case SERVICE_FAILED -> Reason.SERVICE_FAILED;
            case RESULT_TOO_LARGE -> Reason.RESULT_TOO_LARGE;
            case SESSION_EVICTED -> Reason.SESSION_EVICTED;
            case NUMBER_TOO_OLD -> Reason.NUMBER_TOO_OLD;
            case OK, REFUSED, STATED, EXPIRED -> throw new IllegalArgumentException(outcome + " is no such failure");
        };
    }

    private static String message(Reason reason) {
        return switch (reason) {
            case REFUSED -> "the service refused the operation";
            case SERVICE_FAILED -> "the service threw an exception; the replicas' logs have it";
            case RESULT_TOO_LARGE -> "the call has run, but its reply exceeds the limit maxResultBytes";
            case SESSION_EVICTED ->
                "the cluster has evicted this session, because too many others use the same key. The client continues "
                        + "with a new session: give each program its own key, or raise sessionsPerClient";
            case NUMBER_TOO_OLD -> "the replicas no longer keep its result; it may have been executed";
            case TIMEOUT -> "not enough replicas answered in time; it may have been executed, or may yet be";
            case CLOSED -> "the client has been closed";
            case OVERLOADED ->
                "too many operations are queued in this client, so this one was not sent: submit fewer at a time, or retry later";
        };
    }
}
