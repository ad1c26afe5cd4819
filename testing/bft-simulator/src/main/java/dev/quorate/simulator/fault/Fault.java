package dev.quorate.simulator.fault;

import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.node.service.ErraticPredictor;
import dev.quorate.simulator.node.service.ErraticService;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * One fault of the network, or of a replica that does nothing wrong on purpose: from when, for how long, and whom it
 * hits.
 *
 * @param index its number in the run: what options that make a run smaller refer to
 * @param durationNanos how long it lasts at most: it heals with the others; {@link #FOR_EVER} if it does not
 * @param group the replicas and clients that it hits, not empty
 * @param strength how strong: for {@link Kind#SLOW_LINKS} and {@link Kind#SLOW_DISK} a factor, for
 *     {@link Kind#LOSSY_LINKS} a percentage; for {@link Kind#NARROW_LINKS} how many bytes they carry in a millisecond; for
 *     {@link Kind#FLAPPING_LINKS} after how many milliseconds they break or come back at most; for {@link Kind#WRONG_CLOCK}
 *     by how many hours it is ahead; for {@link Kind#PAUSE} how many microseconds a replica takes for each thing that has
 *     piled up; for {@link Kind#CRASH} how many milliseconds pass between one replica's start and the next one's; for {@link Kind#TORN_WRITE} and {@link Kind#FAILING_DISK} how many writes or syncs still
 *     go well; for {@link Kind#FULL_DISK} how many bytes there is still room for; for {@link Kind#DIVERGENCE} and
 *     {@link Kind#WRONG_PREDICTIONS} which {@link ErraticService.Corruption} or {@link ErraticPredictor.Outlook};
 *     for {@link Kind#DAMAGED_MAP} which {@link dev.quorate.simulator.node.MapDamage}; for {@link Kind#POWER_FAILURE}
 *     at which disk operation of the next start the power fails again, or 0; else of no meaning
 * @param trigger the event at which it begins; empty if it begins at {@code atNanos}
 */
public record Fault(
        int index,
        Kind kind,
        long atNanos,
        long durationNanos,
        List<Peer> group,
        int strength,
        Optional<Trigger> trigger) {
    /** The duration of a fault that does not heal: of a replica that stays faulty. */
    public static final long FOR_EVER = Long.MAX_VALUE;

    /** The kinds of faults. */
    public enum Kind {
        /** Nothing gets from the group to the rest or back; what is sent is lost. */
        PARTITION("partition"),
        /** Nothing gets from the group to the rest or back, but what is sent arrives afterwards. */
        HOLD("long delay"),
        /** Nothing gets from the group to the rest. */
        MUTE("one-way partition"),
        /** Nothing gets from the rest to the group. */
        DEAFEN("one-way partition"),
        SLOW_LINKS("slow links"),
        LOSSY_LINKS("lossy links"),
        /** The uplink and the downlink of each member of the group carry little for a while. */
        NARROW_LINKS("narrow links"),
        /** The replicas are correct, but their uplinks and downlinks never carry more than {@code strength} bytes in a millisecond. */
        THIN_LINKS("thin links"),
        /** The replicas are correct, but need {@code strength} microseconds for each incoming frame, and for each 16 KiB. */
        SLOW_MACHINE("slow machine"),
        /** The connections between the first of the group and the others break and come back, again and again. */
        FLAPPING_LINKS("flapping links"),
        /** Nothing gets from the first of the group to the others of it. */
        ONE_WAY_LINK("one-way link"),
        /** The replicas stand still, as under SIGSTOP. */
        PAUSE("pause"),
        /** The clocks of the replicas' machines, or of clients', jump by hours or years, and are set right in the end. */
        WRONG_CLOCK("wrong clock"),
        /** The wall clocks of all replicas gain {@code strength} seconds at once, as if the whole system had been suspended. */
        TIME_JUMP("time jump"),
        /** The replicas crash, and start again afterwards. */
        CRASH("crash"),
        /** The replicas crash, lose their disks, and start again afterwards. */
        CRASH_WITHOUT_DISK("crash with loss of disk"),
        SLOW_DISK("slow disk"),
        /** The replicas' syncs fail, so that they stop; they start again afterwards. */
        FAILING_DISK("failing disk"),
        /** There is no more room on the replicas' disks, so that they stop; they start again afterwards. */
        FULL_DISK("full disk"),
        /** The replicas crash in the middle of something that they do to their disks; they start again afterwards. */
        TORN_WRITE("torn write"),
        /** The replicas crash, and find some of what they stored damaged when they start again. */
        CORRUPT_DISK("corrupt disk"),
        /** A write goes to a wrong place; when the fault ends, the replicas crash and start again. */
        MISDIRECTED_WRITE("misdirected write"),
        /** The replicas crash, and lose what they have not synced; they start again afterwards. */
        POWER_FAILURE("power failure"),
        /** The replicas' services finish nothing, while their protocols go on. */
        HUNG_SERVICE("hung service"),
        /** The state of the replicas' services goes wrong, which counts among the {@code f}. */
        DIVERGENCE("divergence"),
        /** The replicas' services predict and judge wrongly. */
        WRONG_PREDICTIONS("wrong predictions"),

        /** The engines of the replicas' maps lose or change records, which counts among the {@code f}. */
        DAMAGED_MAP("damaged map"),

        /** The replicas' USIGs take about {@code strength} milliseconds for each UI. */
        SLOW_USIG("slow USIG"),
        /** The replicas' external signers take {@code strength} milliseconds for each signature. */
        SLOW_SIGNER("slow signer"),
        /** The replicas' external signers fail. A replica that needs a signature waits for it in mid-round. */
        FAILING_SIGNER("failing signer"),
        /** The replicas' USIGs finish no UI, while their protocols and services go on. */
        STALLED_USIG("stalled USIG"),
        /** The replicas' USIGs have {@code strength} UIs left, and gain as many in a second. Afterwards their budgets are ample. */
        SHORT_BUDGET("short budget of UIs"),
        /** The replicas restart with other settings of their service, and afterwards with the right ones. */
        OTHER_DECLARATIONS("other declarations");

        private final String words;

        Kind(String words) {
            this.words = words;
        }

        /** The kind in words. */
        public String words() {
            return words;
        }

        /** The name under which a run's coverage counts faults of this kind. */
        public String counter() {
            return "fault: " + words;
        }

        /** Whether it hits links rather than replicas. */
        public boolean isOfNetwork() {
            return switch (this) {
                case PARTITION,
                        HOLD,
                        MUTE,
                        DEAFEN,
                        SLOW_LINKS,
                        LOSSY_LINKS,
                        NARROW_LINKS,
                        FLAPPING_LINKS,
                        ONE_WAY_LINK -> true;
                default -> false;
            };
        }

        /** Whether it keeps replicas waiting for their USIGs. */
        public boolean delaysUis() {
            return this == SLOW_USIG || this == STALLED_USIG || this == SHORT_BUDGET;
        }

        /** Whether it may make replicas forget, which counts among the {@code f}. */
        public boolean loses() {
            return this == CRASH_WITHOUT_DISK || this == CORRUPT_DISK || this == MISDIRECTED_WRITE;
        }
    }

    public Fault {
        group = List.copyOf(group);
    }

    /** A fault that begins at a time. */
    public Fault(int index, Kind kind, long atNanos, long durationNanos, List<Peer> group, int strength) {
        this(index, kind, atNanos, durationNanos, group, strength, Optional.empty());
    }

    /** Whether it never heals, and so counts among the {@code f}. A replica with slow hardware is correct, and has to keep up. */
    boolean impairsForEver() {
        return !heals() && kind != Kind.SLOW_USIG && kind != Kind.THIN_LINKS && kind != Kind.SLOW_MACHINE;
    }

    boolean isWrongClockOf(Peer machine) {
        return kind == Kind.WRONG_CLOCK && group.contains(machine);
    }

    /** Whether it ends by itself. */
    boolean heals() {
        return durationNanos != FOR_EVER;
    }

    /** A copy of this fault for one member of its group. */
    Fault hitting(Peer member) {
        return new Fault(index, kind, atNanos, durationNanos, List.of(member), strength, trigger);
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "fault %d: %s of %s from %s %s%s",
                index,
                kind.words(),
                group,
                trigger.map(Trigger::toString).orElseGet(() -> String.format(Locale.ROOT, "%.3f s", atNanos / 1e9)),
                durationNanos == FOR_EVER ? "for ever" : String.format(Locale.ROOT, "for %.3f s", durationNanos / 1e9),
                strength != 0 ? ", strength " + strength : "");
    }
}
