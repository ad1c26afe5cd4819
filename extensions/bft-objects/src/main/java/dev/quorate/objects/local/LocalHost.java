package dev.quorate.objects.local;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.core.backup.OpenedBackup;
import dev.quorate.core.check.ServiceCheck;
import dev.quorate.core.map.ServiceMap;
import dev.quorate.core.map.ServiceScope;
import dev.quorate.core.service.KeySupport;
import dev.quorate.core.service.WrapperChain;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.journal.JournalEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The service that {@link LocalClient}s share, with the values that replicas would agree on. Its monitor stands for the service's thread. */
public final class LocalHost {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    public final ReplicatedService service;
    public final Optional<TimerSource> timers;
    public final Optional<OpenedBackup> backup;
    public final Map<ClientId, String> names = new TreeMap<>();

    public CallRules rules;

    /** The service version of a backup's state. Without a backup, calls follow the service's newest version, which a test may raise. */
    public int version;

    public SequenceNumber position;
    public Instant now;
    public CompletableFuture<Void> nextCall = new CompletableFuture<>();
    public boolean hasReplay;
    public boolean hasStatedLimits;
    public boolean isClosed;

    /** Whether the test has written, moved the time or migrated, so that no journal continues this state. */
    public boolean hasLeftJournal;

    public LocalHost(ReplicatedService service, CallRules rules, Optional<OpenedBackup> backup) {
        ServiceCheck.require(service);
        this.service = service;
        this.rules = rules;
        this.backup = backup;
        timers = service.timerSource();
        version = backup.map(file -> file.config().versions().service()).orElseGet(service::newestServiceVersion);
        position = backup.map(OpenedBackup::position).orElse(SequenceNumber.ZERO);
        now = backup.map(OpenedBackup::time).orElse(START);
        backup.stream()
                .flatMap(file -> file.config().clients().stream())
                .forEach(client -> client.name().ifPresent(name -> names.put(client.id(), name)));
        map().ifPresent(ServiceMap::markUnwrapped);
    }

    private Optional<ServiceMap> map() {
        return ForwardingService.unwrap(service) instanceof MapService own
                ? Optional.of(own.serviceMap())
                : Optional.empty();
    }

    public byte[] execute(Operation call) throws Exception {
        return inScope(() -> KeySupport.execute(service, call));
    }

    /** Runs code that calls the service, whose map needs to know the rules and the wrappers. */
    public <T, X extends Exception> T inScope(ScopedValue.CallableOp<T, X> code) throws X {
        return new ServiceScope(new WrapperChain(service), client -> Optional.ofNullable(names.get(client)), _ -> false)
                .call(rules, code);
    }

    public void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("open the backup again: its LocalClient is closed");
        }
    }

    public Operation asServiceSees(Operation operation) {
        return operation
                .withRules(rules)
                .withServiceVersion(backup.isPresent() ? version : service.newestServiceVersion())
                .withClientName(Optional.ofNullable(names.get(operation.client())));
    }

    /** Takes on the circumstances of a chained entry. */
    public void follow(JournalEntry entry) {
        migrateTo(entry.serviceVersion());
        while (!rules.has(Versions.Feature.CHAINED_JOURNAL)) {
            rules = new CallRules(rules.level() + 1, rules.limits());
        }
        position = entry.position();
        now = entry.time();
        names.compute(entry.client(), (client, earlier) -> entry.clientName().orElse(null));
    }

    public void migrateTo(int wanted) {
        requireOpen();
        if (wanted < version || wanted > service.newestServiceVersion()) {
            throw new IllegalArgumentException(
                    "use code for service version " + wanted + ", and a backup that is no newer. The state has version "
                            + version + ", and this code runs up to " + service.newestServiceVersion());
        }
        for (; version < wanted; version++) {
            try {
                inScope(() -> {
                    service.migrateToVersion(version + 1);
                    return null;
                });
            } catch (Exception e) {
                throw new IllegalStateException(
                        "the migration to service version " + (version + 1) + " failed: " + e, e);
            }
            afterOperation();
        }
    }

    /** Asks the watch rules, and moves the changes to a backup's map from the heap to the disk when they grow large. */
    public void afterOperation() {
        map().ifPresent(own -> inScope(() -> own.afterBatch(position)));
        try {
            if (backup.isPresent() && map().isPresent()) {
                map().get().afterOperation(position);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
