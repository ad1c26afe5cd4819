package dev.quorate.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.View;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.StoreOwner;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Replicas of MinBFT with USIGs of the provider {@code ed25519} in files. Tests run the lifecycle of replica 0. */
final class RealUsigs {
    static final ReplicaId SELF = new ReplicaId(0);

    private final ConfigAndKeys keys;
    private final UsigProvider provider = UsigProvider.named("ed25519");
    private final Path directory;
    private final Map<String, String> settings;

    /** The configuration with which the replica is started. */
    ClusterConfig config;

    /** @param counter where the counter is: the provider's setting */
    RealUsigs(Path directory, String counter) throws IOException {
        this(directory, counter, 3);
    }

    RealUsigs(Path directory, String counter, int n) throws IOException {
        this.keys = ConfigAndKeys.of(Protocol.MINBFT, n, 1, Limits.defaults());
        this.directory = directory;
        this.settings = Map.of("counter", counter);
        List<UsigIdentity> made =
                provider.initAll(IntStream.range(0, n).mapToObj(this::context).toList());
        config = keys.config().withUsigs(new UsigConfig("ed25519", settings, made));
    }

    Path usigDirectory(int id) {
        return directory.resolve("usig-" + id);
    }

    private UsigContext context(int id) {
        return new UsigContext(usigDirectory(id), settings);
    }

    StoreProvider store() {
        return FileStore.in(directory.resolve("store"));
    }

    /** Starts with {@code bootstrap}, which counts only for an empty store. */
    ReplicaLifecycle open() throws IOException {
        return open(Optional.of(store()), true);
    }

    ReplicaLifecycle open(Optional<StoreProvider> store, boolean bootstrap) throws IOException {
        return ReplicaLifecycle.open(
                TestPlatform.setup(config, keys.replica(0), store, usigDirectory(0), bootstrap), Platform.PRODUCTION);
    }

    ReplicaLifecycle openOn(Platform platform) throws IOException {
        return ReplicaLifecycle.open(
                TestPlatform.setup(config, keys.replica(0), Optional.of(store()), usigDirectory(0), true), platform);
    }

    ReplicaLifecycle openAccepting(boolean changedResults) throws IOException {
        ReplicaSetup usual = TestPlatform.setup(config, keys.replica(0), Optional.of(store()), usigDirectory(0), true);
        return ReplicaLifecycle.open(
                new ReplicaSetup(
                        config,
                        usual.identity(),
                        usual.service(),
                        usual.observer(),
                        usual.listener(),
                        usual.usig(),
                        usual.storage(),
                        usual.bootstrap(),
                        usual.files(),
                        changedResults,
                        usual.localReaders()),
                Platform.PRODUCTION);
    }

    ReplicaLifecycle openWithUsigOf(int id) throws IOException {
        return ReplicaLifecycle.open(
                TestPlatform.setup(config, keys.replica(0), Optional.of(store()), usigDirectory(id), true),
                Platform.PRODUCTION);
    }

    /** Writes to the store while the replica is down. */
    void append(LogEntry... entries) throws IOException {
        try (ReplicaStore store =
                store().open(new StoreOwner(config.clusterId(), SELF)).store()) {
            store.append(List.of(entries));
        }
    }

    /** A replica's USIG begins a generation while nobody has it open. */
    UsigIdentity renew(int id, long generation) throws IOException {
        return provider.renew(context(id), generation);
    }

    /** A frame that a replica certifies with the USIG that it has now, in the epoch of {@code in}. */
    Bytes sentBy(int id, ClusterConfig in) throws IOException {
        try (Usig usig = provider.open(context(id), Optional.empty())) {
            return keys.in(in)
                    .replicaSealer(id, usig)
                    .seal(new MinViewChange(new ReplicaId(id), new View(1)))
                    .frame();
        }
    }

    /** The end of the epoch of {@code config}, in which a replica has rejoined with {@code usig}. */
    Effect.EndEpoch rejoined(int id, UsigIdentity usig, boolean staysAmnesic) {
        Bytes renewal = Renewal.of(config)
                .with(new ReplicaId(id), Digest.sha256().toBytes(), usig.encode())
                .encode();
        EndedEpochs epochs = new EndedEpochs(keys.in(config));
        Verified<Handover> handover = epochs.endWith(renewal);
        config = epochs.now().config();
        return EndedEpochs.end(handover, List.of(), staysAmnesic);
    }

    /** The end of the epoch of {@code config}, in which administrators have made a change. */
    Effect.EndEpoch changed(ClusterChange change) {
        EndedEpochs epochs = new EndedEpochs(keys.in(config));
        Verified<Handover> handover =
                epochs.endWith(Bytes.wrap(change.next().toYaml().getBytes(StandardCharsets.UTF_8)));
        config = epochs.now().config();
        return EndedEpochs.end(handover, List.of(), false);
    }

    /** Puts new USIGs of generation 0 into the directories, and returns the change from PBFT that names them. */
    ClusterChange toMinBftWithNewUsigs() throws IOException {
        ClusterChange change = ClusterChange.of(config).toMinBft("ed25519", settings);
        for (int id = 0; id < config.n(); id++) {
            Files.move(usigDirectory(id), directory.resolve("old-usig-" + id));
            change.usig(id, provider.init(context(id), 0));
        }
        return change;
    }

    static MinViewChange leave(int view) {
        return new MinViewChange(SELF, new View(view));
    }

    /** Has the replica's USIG certify VIEW-CHANGEs for these views, whose counters must be the same numbers. */
    static List<Bytes> certify(ReplicaLifecycle replica, int first, int last) {
        List<Bytes> frames = new ArrayList<>();
        for (int view = first; view <= last; view++) {
            Verified<MinViewChange> sent = replica.current().core().sealer().seal(leave(view));
            assertThat(sent.ui().counter()).isEqualTo(view);
            frames.add(sent.frame());
        }
        return frames;
    }

    static List<Bytes> drafts(ReplicaLifecycle replica, int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(view -> replica.current().core().sealer().draft(leave(view)))
                .toList();
    }

    /** Makes binding records durable, as {@link EffectQueue} does. */
    static void persist(ReplicaLifecycle replica, long at, List<Bytes> records) throws IOException {
        replica.persist(records.stream()
                .map(record -> new Effect.Persist(new SequenceNumber(at), record))
                .toList());
        if (replica.defersSyncs()) {
            replica.sync();
        }
    }

    static List<Bytes> recovered(ReplicaLifecycle replica) {
        return replica.takeFirstEvent().records().stream().map(Verified::frame).toList();
    }

    static boolean accepts(ReplicaLifecycle replica, Bytes frame) {
        return replica.current().core().validator().validate(frame, new Peer.OfReplica(new ReplicaId(1)))
                instanceof Validation.Accepted;
    }
}
