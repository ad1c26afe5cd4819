package dev.quorate.simulatedapp;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.call.RemoteMethod;
import dev.quorate.objects.journal.JournalRules;
import dev.quorate.objects.tools.SharedMap;
import dev.quorate.objects.tools.Toolbox;
import dev.quorate.objects.tools.ToolboxRules;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.fault.PlannedChange;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.incident.FlawedCode;
import dev.quorate.simulator.incident.Incident;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SimClient;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.simulator.workload.Application;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The application of {@code simulate --application}. Each correct client runs servers and short jobs, which share its key. While the faults
 * last, a server may crash or close at any time, and another takes its place.
 */
public final class Shop implements Application {
    private static final long SECOND = 1_000_000_000;

    /** Time for a few leases to run out. */
    private static final long FAULT_PHASE_NANOS = 10 * SECOND;

    private static final int MOST_KEYS = 2;

    /** With this clock skew, a dead holder's lease ends within the fault phase. */
    private static final int SMALL_SKEW_MILLIS = 2_000;

    private final RemoteMethod visit = RemoteMethod.of(Ledger.class).stream()
            .filter(method -> method.method().getName().equals("visit"))
            .findFirst()
            .orElseThrow();

    /** The operations that processes have passed to {@code read}. Looked up only. */
    private final Set<Bytes> reads = new HashSet<>();

    private final List<AppProcess> processes = new ArrayList<>();

    // Of the present run.
    private World world;
    private long faultPhaseNanos;
    private boolean hasStrategies;
    private boolean hasRollout;
    private int launched;
    private Duration keptFor = Audit.KEPT_FOR;
    private Orders orders;
    private Holders holders;

    @Override
    public ReplicatedService newService() {
        return withoutLedger()
                .and(Releases.Second.class, Releases.SecondBook::new)
                .serviceVersions(0, 1);
    }

    @Override
    public ReplicatedService deployedService() {
        return hasRollout && world.now() < Rollout.BEGIN_NANOS
                ? withoutLedger().and(Releases.First.class, Releases.FirstBook::new)
                : newService();
    }

    private ObjectService withoutLedger() {
        return Toolbox.service(ToolboxRules.forNewCluster().openToAll())
                .withJournal(JournalRules.since(0)
                        .keptFor(keptFor)
                        .bytesPerClient(1L << 30)
                        .readableBy(client -> client.value() < MOST_KEYS));
    }

    @Override
    public Bytes nextOperation(Randomness random) {
        return Bytes.wrap(visit.encode(new Object[0]));
    }

    @Override
    public boolean isRead(Bytes operation) {
        return reads.contains(operation);
    }

    /** Adds outages of about a lease's length, often room for more sessions, and sometimes a short margin for leases. */
    @Override
    public RunPlan extend(Seed seed, RunPlan drawn) {
        RunPlan plan = drawn.has(Feature.UPGRADES) ? Rollout.addTo(drawn) : drawn;
        Randomness random = seed.stream("swarm: application");
        List<Fault> faults = new ArrayList<>(plan.faults());
        for (int key = 0; key < Math.min(MOST_KEYS, plan.activeClients()); key++) {
            faults.add(new Fault(
                    faults.stream().mapToInt(Fault::index).max().orElse(-1) + 1,
                    random.pick(List.of(Fault.Kind.PARTITION, Fault.Kind.HOLD, Fault.Kind.MUTE, Fault.Kind.DEAFEN)),
                    random.between(SECOND, FAULT_PHASE_NANOS - 3 * SECOND),
                    random.between(SECOND, 4 * SECOND),
                    List.of(new Peer.OfClient(new ClientId(key))),
                    0));
        }
        return plan.with(draft -> {
            draft.faults = faults;
            draft.faultPhaseNanos = Math.max(plan.faultPhaseNanos(), FAULT_PHASE_NANOS);
            draft.limits = plan.limits()
                    .with(Limit.MAX_PAGE_ENTRIES, 1)
                    .with(
                            Limit.SESSIONS_PER_CLIENT,
                            plan.limits().get(Limit.SESSIONS_PER_CLIENT) + random.between(0, 2));
            if (random.chance(0.3)) {
                draft.limits = draft.limits.with(Limit.MAX_CLOCK_SKEW, SMALL_SKEW_MILLIS);
            }
        });
    }

    @Override
    public void start(World of, RunPlan plan, List<SimClient> clients) {
        world = of;
        faultPhaseNanos = plan.faultPhaseNanos();
        hasStrategies = plan.hasStrategies();
        hasRollout = Rollout.isIn(plan);
        keptFor = plan.has(Feature.OPERATORS) ? Audit.KEPT_THROUGH_OUTAGE : Audit.KEPT_FOR;
        reads.clear();
        launched = 0;
        orders = new Orders(keptFor);
        holders = new Holders(isTimeBounded(plan));
        if (!isTimeBounded(plan)) {
            world.exempt(Exemption.UNBOUNDED_AGREED_TIME);
        }
        if (hasRollout) {
            Rollout.watch(world);
        }
        Randomness random = world.seed().stream("application");
        for (SimClient machine : clients.subList(0, Math.min(MOST_KEYS, clients.size()))) {
            for (int servers = random.between(1, 2); servers > 0; servers--) {
                launch(random.between(0, SECOND), machine, process -> startServer(process, machine));
            }
            for (int jobs = random.between(0, 8); jobs > 0; jobs--) {
                launch(random.between(0, faultPhaseNanos), machine, process -> process.run(() -> orders.book(process)));
            }
        }
        if (clients.size() > MOST_KEYS) {
            launch(
                    random.between(0, faultPhaseNanos),
                    clients.get(MOST_KEYS),
                    process -> process.run(() -> Audit.checkNonReader(process)));
        }
        if (!clients.isEmpty()
                && isTimeBounded(plan)
                && !hasWrongClock(plan)
                && plan.limits().get(Limit.MAX_CLOCK_SKEW) <= SMALL_SKEW_MILLIS) {
            SimClient heir = random.pick(clients);
            launch(random.between(0, SECOND), clients.get(0), process -> process.run(() -> dieWithLock(process, heir)));
        }
        if (plan.has(Feature.UPGRADES) && !clients.isEmpty()) {
            launch(Rollout.BEGIN_NANOS, clients.get(0), process -> process.run(() -> bookAcrossUpgrade(process)));
        }
        if (plan.has(Feature.OPERATORS) && !clients.isEmpty()) {
            launch(
                    random.between(faultPhaseNanos / 3, faultPhaseNanos - SECOND),
                    clients.get(Incident.CULPRIT.value()),
                    process -> process.run(() -> makeBadCall(process)));
        }
    }

    /** Faults may hold up the new service version, so this can outlast them. */
    private void bookAcrossUpgrade(AppProcess process) throws Exception {
        do {
            orders.book(process);
            process.pauseUntil(process.deadline(Duration.ofMillis(500)));
        } while (!orders.audit().checkUpgrade(process) && world.now() < faultPhaseNanos + 5 * SECOND);
    }

    /** The booking before it often leaves a timer waiting. */
    private void makeBadCall(AppProcess process) throws Exception {
        orders.book(process);
        process.await(process.client.invoke(FlawedCode.BAD_CALL.getBytes(StandardCharsets.US_ASCII)), Long.MAX_VALUE);
    }

    @Override
    public void onRecovered(SequenceNumber unchanged, List<SimClient> clients) {
        if (!clients.isEmpty()) {
            AppProcess auditor = newProcess(clients.get(0));
            auditor.run(() -> orders.audit().checkRecovery(auditor, unchanged));
        }
    }

    private AppProcess newProcess(SimClient machine) {
        AppProcess process = new AppProcess(world, machine, launched++, faultPhaseNanos, reads::add);
        processes.add(process);
        return process;
    }

    private void dieWithLock(AppProcess process, SimClient heir) throws InterruptedException {
        if (holders.abandon(process)) {
            launch(world.now(), heir, next -> next.run(() -> holders.inherit(next)));
        }
        process.later(0, process::kill);
        process.pauseUntil(world.now() + SECOND);
    }

    private static boolean hasWrongClock(RunPlan plan) {
        return plan.faults().stream().anyMatch(fault -> fault.kind() == Fault.Kind.WRONG_CLOCK);
    }

    /** The exceptions of docs/build/leases.md: a liar in MinBFT, and a smaller cluster with too many wrong clocks. */
    private static boolean isTimeBounded(RunPlan plan) {
        boolean mayRunMinBft = plan.protocol() == Protocol.MINBFT
                || plan.changes().stream().anyMatch(change -> change.has(PlannedChange.Kind.PROTOCOL));
        boolean hasLiar =
                plan.faulty().stream().anyMatch(replica -> replica.nature().lies());
        return !(mayRunMinBft && hasLiar)
                && !(hasWrongClock(plan) && !plan.changes().isEmpty());
    }

    private void launch(long atNanos, SimClient machine, Consumer<AppProcess> start) {
        if (atNanos < faultPhaseNanos) {
            world.scheduler().at(atNanos, () -> start.accept(newProcess(machine)));
        }
    }

    private void startServer(AppProcess process, SimClient machine) {
        process.run(() -> serve(process));
        long endNanos = world.now() + process.random.between(0, 3 * FAULT_PHASE_NANOS);
        if (endNanos < faultPhaseNanos) {
            process.later(endNanos - world.now(), () -> interrupt(process));
            launch(endNanos + process.random.between(0, SECOND), machine, next -> startServer(next, machine));
        }
    }

    private void interrupt(AppProcess process) {
        if (process.random.chance(0.5)) {
            world.note(Situation.PROCESS_CRASHES, process, "crashes");
            process.kill();
        } else {
            world.note(Situation.PROCESS_CLOSES, process, "closes its client");
            var _ = process.thread(process.client::close);
        }
    }

    private void serve(AppProcess process) throws Exception {
        List<Fibers.Body> threads = new ArrayList<>(process.random.some(
                List.of(
                        repeated(process, 2, () -> holders.join(process)),
                        repeated(process, 8, () -> holders.crowd(process)),
                        repeated(process, 6, () -> holders.work(process)),
                        repeated(process, 12, () -> Holders.meet(process)),
                        repeated(process, 6, () -> awaitNews(process)),
                        repeated(process, 30, () -> overload(process))),
                0.6));
        threads.add(repeated(process, 2, () -> orders.book(process)));
        threads.add(repeated(process, 1, () -> holders.keep(process)));
        process.inParallel(threads);
        Holders.requireAllFree(process);
    }

    private static Fibers.Body repeated(AppProcess process, int longestPauseSeconds, Fibers.Body step) {
        return () -> {
            while (process.goesOnAfter(Duration.ofSeconds(longestPauseSeconds))) {
                step.run();
            }
        };
    }

    /** One thread writes a new key, and two wait for it. A watch that misses the change leaves them waiting. */
    private static void awaitNews(AppProcess process) {
        SharedMap<Long> news = process.tools.map("news", Long.class);
        long value = process.random.nextLong();
        String key = Long.toHexString(value);
        Fibers.Body reader = () -> {
            process.goesOnAfter(Duration.ofMillis(500));
            Optional<Long> told = news.awaitChange(key, 0, Duration.ofHours(1)).map(SharedMap.Versioned::value);
            if (!told.equals(Optional.of(value))) {
                process.violated(Invariant.TRUE_WATCHES, "waits for " + value + ", and is told " + told);
            }
        };
        process.inParallel(List.of(reader, reader, () -> {
            process.goesOnAfter(Duration.ofSeconds(1));
            process.insist(() -> news.put(key, value));
        }));
    }

    /** Offers more calls than the client takes. Not under strategies, which would drag them out for a quarter of an hour. */
    private void overload(AppProcess process) {
        if (hasStrategies) {
            return;
        }
        Ledger ledger = ObjectClient.of(Ledger.class, process.client);
        int calls = 66 * process.client.cluster().limits().get(Limit.REQUESTS_PER_SESSION);
        process.await(
                CompletableFuture.allOf(
                        Stream.generate(ledger::visit).limit(calls).toArray(CompletableFuture<?>[]::new)),
                Long.MAX_VALUE);
    }

    @Override
    public void stop() {
        processes.forEach(AppProcess::kill);
        processes.clear();
    }
}
