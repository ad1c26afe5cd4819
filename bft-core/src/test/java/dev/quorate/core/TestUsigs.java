package dev.quorate.core;

import dev.quorate.core.wire.UiVerifier;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.IssuedUi;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigBudget;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigDurability;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigVerifier;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Trusted counters that protect nothing, the same at every run. */
public final class TestUsigs {
    private static final String PROVIDER = "test";

    /** Knows all of them. */
    public static final UiVerifier VERIFIER = (replica, message, ui) ->
            ui.certificate().equals(certificate(replica.value(), message, ui.epoch(), ui.counter()));

    private TestUsigs() {}

    /** What a configuration says of new ones. */
    public static UsigConfig of(List<ReplicaId> replicas) {
        return new UsigConfig(
                PROVIDER,
                Map.of(),
                replicas.stream().map(id -> of(id.value()).identity()).toList());
    }

    /** A new one of that replica: its first counter is 1. */
    public static Counter of(int replica) {
        return of(replica, 0);
    }

    /** The same with another epoch. */
    public static Counter of(int replica, long epoch) {
        return new Counter(replica, epoch);
    }

    /** Opens {@code own}, as it is, and verifies all. */
    public static UsigProvider providerOf(Counter own) {
        return new UsigProvider() {
            @Override
            public String name() {
                return PROVIDER;
            }

            @Override
            public UsigIdentity init(UsigContext context, long epoch) {
                return renew(context, epoch);
            }

            @Override
            public boolean mayFollow(UsigContext context, UsigIdentity before, UsigIdentity now) {
                return true;
            }

            @Override
            public UsigIdentity renew(UsigContext context, long epoch) {
                own.renew(Math.max(epoch, own.epoch + 1));
                return own.identity();
            }

            @Override
            public Usig open(UsigContext context, Optional<KnownCounter> known) {
                return own;
            }

            @Override
            public UsigVerifier verifier(UsigContext context, UsigIdentity identity) {
                return (message, ui) ->
                        VERIFIER.verify(new ReplicaId(identity.key().at(0)), message, ui);
            }
        };
    }

    private static Bytes certificate(int replica, Digest message, long epoch, long counter) {
        byte[] numbers = ByteBuffer.allocate(Integer.BYTES + 2 * Long.BYTES)
                .putInt(replica)
                .putLong(epoch)
                .putLong(counter)
                .array();
        return Digest.sha256(numbers, message.toArray()).toBytes();
    }

    /** One that starts anew when it is told to. */
    public static final class Counter implements Usig {
        private final int replica;
        private long epoch;
        private long last;
        private boolean isFull;
        private Runnable inspection = () -> {};
        private Optional<UsigBudget> budget = Optional.empty();
        /** Its last UI, if it is durable. */
        private List<IssuedUi> kept = List.of();

        private Duration expectedUiTime = Duration.ZERO;
        private UsigDurability durability = UsigDurability.VOLATILE;

        private Counter(int replica, long epoch) {
            this.replica = replica;
            this.epoch = epoch;
        }

        /** Another one that goes on from here, as after a backup. */
        public Counter copy() {
            Counter copy = new Counter(replica, epoch);
            copy.last = last;
            copy.kept = kept;
            copy.durability = durability;
            return copy;
        }

        /** From now on its replica stores drafts for it. */
        public Counter durable() {
            durability = UsigDurability.DURABLE;
            return this;
        }

        /** Whether it has no room for another identifier. */
        public void setFull(boolean full) {
            isFull = full;
        }

        public void onInspection(Runnable action) {
            inspection = action;
        }

        @Override
        public void inspect() {
            inspection.run();
        }

        public void setBudget(UsigBudget now) {
            budget = Optional.of(now);
        }

        @Override
        public Optional<UsigBudget> budget() {
            return budget;
        }

        public void setExpectedUiTime(Duration time) {
            expectedUiTime = time;
        }

        @Override
        public Duration expectedUiTime() {
            return expectedUiTime;
        }

        /** Starts a new epoch. */
        public void renew(long next) {
            epoch = next;
            last = 0;
            kept = List.of();
        }

        @Override
        public UsigIdentity identity() {
            return new UsigIdentity(PROVIDER, epoch, Bytes.copyOf(new byte[] {(byte) replica}), Bytes.EMPTY);
        }

        @Override
        public UsigDurability durability() {
            return durability;
        }

        @Override
        public boolean mayBlock() {
            return false;
        }

        @Override
        public long lastCounter() {
            return last;
        }

        @Override
        public UniqueIdentifier createUi(Digest message) {
            last++;
            UniqueIdentifier ui = new UniqueIdentifier(epoch, last, certificate(replica, message, epoch, last));
            kept = durability == UsigDurability.DURABLE ? List.of(new IssuedUi(message, ui)) : List.of();
            return ui;
        }

        @Override
        public List<IssuedUi> certificatesAfter(long counter) {
            return last > counter ? kept : List.of();
        }

        @Override
        public void confirm(long counter) {
            // It keeps one UI anyway.
        }

        @Override
        public long lastConfirmed() {
            return last - kept.size();
        }

        @Override
        public int maxUnconfirmed() {
            return isFull ? 0 : Integer.MAX_VALUE;
        }

        @Override
        public void close() {
            // Nothing to close.
        }
    }
}
