package dev.quorate.core.backup;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Epoch;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.proof.Evidence;
import dev.quorate.core.runtime.EpochFile;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** What the reader of a backup believes without it. The configuration inside a file proves nothing by itself. */
@FunctionalInterface
public interface Trust {

    /**
     * Judges a head whose certificate is valid in its own configuration.
     *
     * @return true if the configuration and the state are proven, false if only the state is
     * @throws InvalidBackupException if not even the state is proven
     */
    boolean provesConfig(BackupHead head) throws InvalidBackupException;

    /** The trusted configuration with an epoch's number, if the reader has kept it. */
    default Optional<ClusterConfig> configOf(Epoch epoch) {
        return Optional.empty();
    }

    /** The directory of a replica's USIG. Only {@code hmac} needs one, to verify the batches after the checkpoint. */
    default Path usig() {
        return Path.of("usig-N");
    }

    /** This trust, with this directory as {@link #usig}. */
    default Trust withUsig(Path directory) {
        return new Trust() {
            @Override
            public boolean provesConfig(BackupHead head) throws InvalidBackupException {
                return Trust.this.provesConfig(head);
            }

            @Override
            public Optional<ClusterConfig> configOf(Epoch epoch) {
                return Trust.this.configOf(epoch);
            }

            @Override
            public Path usig() {
                return directory;
            }
        };
    }

    /** This trust with the first USIG in a cluster's folder, if it has one. */
    default Trust withUsigOf(Path folder) throws IOException {
        return withUsig(PrivateFiles.list(folder).stream()
                .filter(file -> file.getFileName().toString().matches("usig-\\d+"))
                .min(Comparator.naturalOrder())
                .orElse(folder.resolve(usig())));
    }

    /** Trust in the configuration with this fingerprint. It proves backups of its own epoch only. */
    static Trust inFingerprint(Digest fingerprint) {
        return inHead(head -> head.config().fingerprint().equals(fingerprint));
    }

    /** Trust in the fingerprint that people compare. It also proves the service files. */
    static Trust inFingerprint(Fingerprint fingerprint) {
        return inHead(head -> head.fingerprint().equals(fingerprint));
    }

    private static Trust inHead(Predicate<BackupHead> isTrusted) {
        return head -> {
            if (!isTrusted.test(head)) {
                throw new InvalidBackupException("the backup has a different fingerprint. It claims to be from "
                        + head.config().epoch() + ": use the fingerprint of that epoch, or a cluster.yaml");
            }
            return true;
        };
    }

    /**
     * Trust in a configuration of any epoch. It proves the backup's configuration if it is the same, or if the handovers lead from
     * it to the same. Otherwise it proves the state if {@code f+1} of its replicas have signed that: one of them is correct.
     */
    static Trust in(ClusterConfig trusted) {
        return in(
                trusted,
                head -> "Use cluster.yaml of " + head.config().epoch()
                        + ", or its fingerprint if your records confirm it: " + head.fingerprint()
                        + (isOlder(head, trusted) ? ". Both also accept forgeries by retired keys" : ""));
    }

    /** Trust in the configurations of the reader's own directory. */
    static Trust in(ClusterFolder folder) throws IOException {
        return in(folder.config(), EpochFile.allConfigurations(folder));
    }

    /** Trust in the configuration of the backup's epoch if it is among {@code kept}, and otherwise in {@code current}. */
    static Trust in(ClusterConfig current, List<ClusterConfig> kept) {
        return new Trust() {
            @Override
            public boolean provesConfig(BackupHead head) throws InvalidBackupException {
                Optional<ClusterConfig> own = configOf(head.config().epoch()).flatMap(config -> asBegun(config, head));
                return in(own.orElse(current)).provesConfig(head);
            }

            @Override
            public Optional<ClusterConfig> configOf(Epoch epoch) {
                return kept.reversed().stream()
                        .filter(config -> config.epoch().number() == epoch.number())
                        .findFirst();
            }
        };
    }

    /** A kept configuration may not say where its epoch began. Then a head may say so, if the epoch's replicas have signed its state. */
    private static Optional<ClusterConfig> asBegun(ClusterConfig kept, BackupHead head) {
        Epoch claimed = head.config().epoch();
        if (kept.epoch().hasBegun() || claimed.renewals() > 0) {
            return Optional.of(kept);
        }
        return head.certificate().equals(StableCertificate.ofBegin(claimed))
                ? Optional.empty()
                : Optional.of(kept.toBuilder().epoch(claimed).build());
    }

    private static boolean isOlder(BackupHead head, ClusterConfig trusted) {
        return Epoch.isBefore(head.config().epoch().code(), trusted.epoch().code());
    }

    /** The same with other advice for a backup that it cannot prove. */
    static Trust in(ClusterConfig trusted, Function<BackupHead, String> remedy) {
        return head -> {
            if (!head.config().clusterId().equals(trusted.clusterId())) {
                throw new InvalidBackupException(
                        "the backup is from a different cluster than the configuration, whose id is "
                                + trusted.clusterId().toHex()
                                + ". If the cluster was restored since, use the cluster.yaml from before that");
            }
            Optional<ClusterConfig> reached = Evidence.OF_BACKUP.reach(
                    trusted, head.handovers(), head.config().epoch().code());
            if (reached.isEmpty()) {
                requireKnownState(trusted, head, remedy);
                return false;
            }
            if (!reached.get().fingerprint().equals(head.config().fingerprint())) {
                throw new InvalidBackupException("the backup's configuration of "
                        + head.config().epoch()
                        + " differs from the trusted one: one of them was altered. Use cluster.yaml from a replica");
            }
            return true;
        };
    }

    private static void requireKnownState(ClusterConfig trusted, BackupHead head, Function<BackupHead, String> remedy)
            throws InvalidBackupException {
        ClusterConfig claimed = head.config();
        StableCertificate certificate = head.certificate();
        boolean isSigned = !certificate.equals(StableCertificate.ofBegin(claimed.epoch()))
                && claimed.signatureScheme().equals(trusted.signatureScheme());
        long known = certificate.checkpoints().stream()
                .map(signed -> claimed.replica(signed.message().replica()).key())
                .filter(key -> isSigned && trusted.replicaWithKey(key).isPresent())
                .count();
        if (known <= trusted.f()) {
            throw new InvalidBackupException("the backup claims to be from " + claimed.epoch()
                    + ", and the configuration of " + trusted.epoch() + " cannot prove it: "
                    + (isOlder(head, trusted) ? "" : "no valid handovers lead there, and ") + known
                    + " of its replicas have signed the state, where " + (trusted.f() + 1)
                    + " are needed. " + remedy.apply(head));
        }
    }
}
