package dev.quorate.simulator.scenario;

import dev.quorate.core.ClientId;
import dev.quorate.core.message.Message;
import dev.quorate.core.wire.Peer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** Selects a scenario's messages by sender, receiver and content. Immutable: each method returns a narrower selection. */
public final class Flow {
    private final BiPredicate<Peer, Peer> ends;
    private final Predicate<Message> what;

    private Flow(BiPredicate<Peer, Peer> ends, Predicate<Message> what) {
        this.ends = ends;
        this.what = what;
    }

    /** Selects all messages. */
    public static Flow all() {
        return new Flow((from, to) -> true, message -> true);
    }

    /** Selects all messages of one type. */
    public static Flow of(Class<? extends Message> type) {
        return all().where(type::isInstance);
    }

    /** Selects the messages of one type that satisfy a condition. */
    public static <M extends Message> Flow of(Class<M> type, Predicate<M> condition) {
        return all().where(message -> type.isInstance(message) && condition.test(type.cast(message)));
    }

    /** Keeps only messages from these replicas. */
    public Flow from(int... replicas) {
        return between((from, to) -> isOneOf(from, replicas));
    }

    /** Keeps only messages to these replicas. */
    public Flow to(int... replicas) {
        return between((from, to) -> isOneOf(to, replicas));
    }

    /** Keeps only messages between these replicas and all other members, in either direction. */
    public Flow across(int... replicas) {
        return between((from, to) -> isOneOf(from, replicas) != isOneOf(to, replicas));
    }

    /** Keeps only messages from clients. */
    public Flow fromClients() {
        return between((from, to) -> from instanceof Peer.OfClient);
    }

    /** Keeps only messages to clients. */
    public Flow toClients() {
        return between((from, to) -> to instanceof Peer.OfClient);
    }

    /** Keeps only messages to this client. */
    public Flow toClient(int client) {
        return between((from, to) -> to.equals(new Peer.OfClient(new ClientId(client))));
    }

    /** Keeps only messages between replicas. */
    public Flow amongReplicas() {
        return between((from, to) -> from instanceof Peer.OfReplica && to instanceof Peer.OfReplica);
    }

    private Flow between(BiPredicate<Peer, Peer> narrower) {
        return new Flow(ends.and(narrower), what);
    }

    /** Keeps only messages that satisfy the condition. */
    public Flow where(Predicate<Message> condition) {
        return new Flow(ends, what.and(condition));
    }

    boolean includes(Peer sender, Peer receiver, Message message) {
        return ends.test(sender, receiver) && what.test(message);
    }

    private static boolean isOneOf(Peer peer, int... replicas) {
        if (peer instanceof Peer.OfReplica replica) {
            for (int id : replicas) {
                if (replica.id().value() == id) {
                    return true;
                }
            }
        }
        return false;
    }
}
