package dev.quorate.simulator.broken;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.client.ClientParts;
import dev.quorate.core.client.protocol.ClientProtocol;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Stable;
import dev.quorate.core.minbft.MinBftParts;
import dev.quorate.core.minbft.MinBftReplica;
import dev.quorate.core.minbft.MinBftRules;
import dev.quorate.core.pbft.AbstentionRange;
import dev.quorate.core.pbft.PbftParts;
import dev.quorate.core.pbft.PbftReplica;
import dev.quorate.core.pbft.PbftRules;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.UiVerifier;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.node.CoreFactory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Replicas and clients with one mistake each. */
public final class BrokenCores {
    private BrokenCores() {}

    /** Replicas of PBFT with other parts. */
    public static CoreFactory replicas(Supplier<PbftParts> parts) {
        return new CoreFactory() {
            @Override
            public ReplicaCore replica(
                    ClusterConfig config, Identity identity, ReplicatedService service, ReplicaUsig usig) {
                ReplicaCore right = ReplicaCore.create(config, identity, service, Optional.of(usig));
                if (config.protocol() != Protocol.PBFT) {
                    return right; // The cluster was changed while it ran.
                }
                PbftParts broken = parts.get();
                return new ReplicaCore(
                        right.id(),
                        new MessageValidator(config, new PbftRules(config, broken)),
                        new PbftReplica(config, right.id(), right.sealer(), false, broken),
                        right.service(),
                        right.sealer());
            }
        };
    }

    /** Backups that believe a request if only the primary vouches for it. */
    public static CoreFactory believingThePrimary() {
        return new CoreFactory() {
            @Override
            public ReplicaCore replica(
                    ClusterConfig config, Identity identity, ReplicatedService service, ReplicaUsig usig) {
                ReplicaCore right = ReplicaCore.create(config, identity, service, Optional.of(usig));
                return new ReplicaCore(
                        right.id(),
                        new MessageValidator(config, new PbftRules(config), request -> true),
                        right.protocol(),
                        right.service(),
                        right.sealer());
            }
        };
    }

    /** Replicas of MinBFT with other parts. */
    public static CoreFactory minbft(Supplier<MinBftParts> parts) {
        return new CoreFactory() {
            @Override
            public ReplicaCore replica(
                    ClusterConfig config, Identity identity, ReplicatedService service, ReplicaUsig usig) {
                ReplicaCore right = ReplicaCore.create(config, identity, service, Optional.of(usig));
                if (config.protocol() != Protocol.MINBFT) {
                    return right;
                }
                MinBftParts broken = parts.get();
                return new ReplicaCore(
                        right.id(),
                        new MessageValidator(config, new MinBftRules(config, broken), usig.all()),
                        new MinBftReplica(config, right.id(), right.sealer(), false, broken),
                        right.service(),
                        right.sealer());
            }
        };
    }

    /** Replicas that believe any UI. */
    public static CoreFactory unverifiedUis() {
        return new CoreFactory() {
            @Override
            public ReplicaCore replica(
                    ClusterConfig config, Identity identity, ReplicatedService service, ReplicaUsig usig) {
                UiVerifier any = (replica, message, ui) -> true;
                return CoreFactory.super.replica(config, identity, service, new ReplicaUsig(usig.own(), any));
            }
        };
    }

    /** Replicas around whose state machine something else is wrapped. */
    private static CoreFactory wrapped(Function<ReplicaProtocol, ReplicaProtocol> wrapper) {
        return new CoreFactory() {
            @Override
            public ReplicaCore replica(
                    ClusterConfig config, Identity identity, ReplicatedService service, ReplicaUsig usig) {
                ReplicaCore right = ReplicaCore.create(config, identity, service, Optional.of(usig));
                return with(right, wrapper.apply(right.protocol()));
            }
        };
    }

    private static ReplicaCore with(ReplicaCore core, ReplicaProtocol protocol) {
        return new ReplicaCore(core.id(), core.validator(), protocol, core.service(), core.sealer());
    }

    /** Replicas to which some events do not happen: without the rule that these are for. */
    public static CoreFactory ignoring(Predicate<Event> ignored) {
        return wrapped(right -> ignoring(right, ignored));
    }

    private static ReplicaProtocol ignoring(ReplicaProtocol right, Predicate<Event> ignored) {
        return replacing(right, event -> Stream.of(event).filter(ignored.negate()));
    }

    private static ReplicaProtocol replacing(ReplicaProtocol right, Function<Event, Stream<Event>> instead) {
        return new ReplicaProtocol() {
            @Override
            public List<Effect> handle(Event event) {
                return instead.apply(event)
                        .flatMap(one -> right.handle(one).stream())
                        .toList();
            }

            @Override
            public ProtocolStatus status() {
                return right.status();
            }
        };
    }

    /** Replicas that vote after a crash as if they had lost nothing. */
    public static CoreFactory withoutDoubt() {
        return wrapped(right -> replacing(
                right, event -> Stream.of(event instanceof Event.Recovered memory ? withoutDoubt(memory) : event)));
    }

    private static Event withoutDoubt(Event.Recovered memory) {
        Map<String, Bytes> cells = new TreeMap<>(memory.metadata());
        cells.remove(AbstentionRange.CELL);
        return new Event.Recovered(
                memory.states(),
                memory.records(),
                memory.hasLostStore(),
                memory.first(),
                cells,
                memory.carryover(),
                memory.handovers(),
                memory.beforeHandovers());
    }

    /** Replicas that count their own vote before its sync: an execution overtakes the records of its step. */
    public static CoreFactory executingBeforeTheSync() {
        return wrapped(right -> new ReplicaProtocol() {
            @Override
            public List<Effect> handle(Event event) {
                List<Effect> effects = new ArrayList<>(right.handle(event));
                if (effects.stream()
                        .anyMatch(effect -> effect instanceof Effect.Broadcast sent
                                && sent.message().message() instanceof Commit)) {
                    effects.sort(Comparator.comparing(effect -> !(effect instanceof Effect.Execute)));
                }
                return effects;
            }

            @Override
            public ProtocolStatus status() {
                return right.status();
            }
        });
    }

    /** Replicas that never free a message that they have received. */
    public static CoreFactory keepingEveryMessage() {
        record Keeping(ReplicaProtocol right, List<Object> kept) implements ReplicaProtocol {
            @Override
            public List<Effect> handle(Event event) {
                if (event instanceof Event.Received received) {
                    kept.add(received.message());
                }
                return right.handle(event);
            }

            @Override
            public ProtocolStatus status() {
                return right.status();
            }
        }
        return wrapped(right -> new Keeping(right, new ArrayList<>()));
    }

    /** Replicas that ignore one type of message. */
    public static CoreFactory ignoringMessages(Class<? extends Message> type) {
        return ignoringMessages(type, type);
    }

    /** Replicas that ignore two types of messages. */
    public static CoreFactory ignoringMessages(Class<? extends Message> one, Class<? extends Message> other) {
        return ignoring(event -> event instanceof Event.Received received
                && (one.isInstance(received.message().message())
                        || other.isInstance(received.message().message())));
    }

    /** Replicas that ignore complaints, and each request that its client has sent before. */
    public static CoreFactory deafToWaitingClients() {
        return wrapped(right -> {
            Set<RequestId> seen = new HashSet<>();
            return ignoring(
                    right,
                    event -> event instanceof Event.Received received
                            && (received.message().message() instanceof Complaint
                                    || (received.message().message() instanceof Request request
                                            && !request.id().isQuestion()
                                            && !received.message().isForwarded()
                                            && !seen.add(request.id()))));
        });
    }

    /** Replicas that take the certificate in any HANDOVER for that of their stable checkpoint. */
    public static CoreFactory lenientWithHandovers() {
        return new CoreFactory() {
            @Override
            public ReplicaCore replica(
                    ClusterConfig config, Identity identity, ReplicatedService service, ReplicaUsig usig) {
                ReplicaCore right = CoreFactory.super.replica(config, identity, service, usig);
                return with(
                        right,
                        replacing(
                                right.protocol(),
                                event -> event instanceof Event.Received received
                                                && received.message().message() instanceof Handover handover
                                                && received.message().envelope().membershipEpoch()
                                                        == config.epoch().code()
                                        ? Stream.of(
                                                new Event.Received(right.sealer()
                                                        .seal(new Stable(right.id(), handover.certificate()))),
                                                event)
                                        : Stream.of(event)));
            }
        };
    }

    /** Replicas that do not say some things. */
    public static CoreFactory notSaying(Predicate<Effect> unsaid) {
        return rewriting(effect -> Stream.of(effect).filter(unsaid.negate()));
    }

    /** Replicas that do something else in the place of each effect. */
    public static CoreFactory rewriting(Function<Effect, Stream<Effect>> instead) {
        return wrapped(right -> new ReplicaProtocol() {
            @Override
            public List<Effect> handle(Event event) {
                return right.handle(event).stream().flatMap(instead).toList();
            }

            @Override
            public ProtocolStatus status() {
                return right.status();
            }
        });
    }

    /** Replicas that put off some of what they have to do until a timer of theirs fires. */
    public static CoreFactory delaying(Predicate<Effect> delayed) {
        return wrapped(right -> new ReplicaProtocol() {
            private final List<Effect> waiting = new ArrayList<>();

            @Override
            public List<Effect> handle(Event event) {
                List<Effect> now = new ArrayList<>();
                if (event instanceof Event.TimerFired) {
                    now.addAll(waiting);
                    waiting.clear();
                }
                for (Effect effect : right.handle(event)) {
                    (delayed.test(effect) ? waiting : now).add(effect);
                }
                return now;
            }

            @Override
            public ProtocolStatus status() {
                return right.status();
            }
        });
    }

    /** Replicas that never ask for what they lack. */
    public static CoreFactory withoutRetransmission() {
        return ignoring(event -> event instanceof Event.TimerFired);
    }

    /** Replicas that overlook the timers in a state that they have fetched. */
    public static CoreFactory withoutDeadlinesOfStates() {
        return wrapped(right -> replacing(
                right,
                event -> Stream.of(
                        event instanceof Event.StateInstalled state
                                ? new Event.StateInstalled(state.sequenceNumber(), state.hasMaps())
                                : event)));
    }

    /** Replicas that wait for a NEW-VIEW for ever. */
    public static CoreFactory withoutViewTimers() {
        return ignoring(event ->
                event instanceof Event.TimerFired fired && fired.timer().kind() == TimerId.Kind.VIEW);
    }

    /** Only the first primary answers clients. */
    public static CoreFactory withoutRepliesOfBackups() {
        return notSaying(effect -> effect instanceof Effect.SendToClient reply
                && reply.reply().message().replica().value() > 0);
    }

    /** Backups that keep what clients send them to themselves. */
    public static CoreFactory withoutPassingOn() {
        return notSaying(
                effect -> effect instanceof Effect.Send send && send.message().message() instanceof Request);
    }

    /** Replicas that take part at once, though they have forgotten what they said. */
    public static CoreFactory votingAtOnce() {
        return wrapped(right -> new ReplicaProtocol() {
            @Override
            public List<Effect> handle(Event event) {
                return right.handle(
                        event instanceof Event.Recovered recovered
                                ? new Event.Recovered(recovered.states(), recovered.records(), false, false)
                                : event);
            }

            @Override
            public ProtocolStatus status() {
                return right.status();
            }
        });
    }

    /** Replicas that break down when a client leaves out many numbers. */
    public static CoreFactory fragile() {
        return wrapped(right -> new ReplicaProtocol() {
            @Override
            public List<Effect> handle(Event event) {
                if (event instanceof Event.Received received
                        && received.message().message() instanceof Request request
                        && request.id().number() > Integer.MAX_VALUE) {
                    throw new ArithmeticException("number " + request.id().number());
                }
                return right.handle(event);
            }

            @Override
            public ProtocolStatus status() {
                return right.status();
            }
        });
    }

    /** Clients that believe the first replica that answers. */
    public static CoreFactory credulousClients() {
        return new CoreFactory() {
            @Override
            public ClientCore client(ClusterConfig config, Identity identity, long session) {
                ClientCore right = ClientCore.create(config, identity, session);
                // With three replicas PBFT tolerates no fault, so that a single reply is enough.
                ClusterConfig small = config.toBuilder()
                        .protocol(Protocol.PBFT)
                        .usig(Optional.empty())
                        .fastReads(false)
                        .replicas(config.replicas().subList(0, 3))
                        .build();
                ClientId id = right.id();
                return new ClientCore(
                        id, right.validator(), new ClientProtocol(small, id, session, right.sealer()), right.sealer());
            }
        };
    }

    /** Clients whose fast reads overtake their unfinished writes. */
    public static CoreFactory overtakingReads() {
        return clientsWith(new ClientParts() {
            @Override
            public boolean ordersRead(boolean followsOpenWrite) {
                return false;
            }

            @Override
            public boolean delaysWrite(boolean followsFastRead) {
                return false; // Or a write would wait for a read that is queued behind it.
            }
        });
    }

    /** Clients whose writes overtake their fast reads. */
    public static CoreFactory overtakingWrites() {
        return clientsWith(new ClientParts() {
            @Override
            public boolean delaysWrite(boolean followsFastRead) {
                return false;
            }
        });
    }

    private static CoreFactory clientsWith(ClientParts parts) {
        return new CoreFactory() {
            @Override
            public ClientCore client(ClusterConfig config, Identity identity, long session) {
                ClientCore right = ClientCore.create(config, identity, session);
                ClientProtocol wrong = new ClientProtocol(config, right.id(), session, right.sealer(), parts);
                return new ClientCore(right.id(), right.validator(), wrong, right.sealer());
            }
        };
    }
}
