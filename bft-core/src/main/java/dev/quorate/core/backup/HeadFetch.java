package dev.quorate.core.backup;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.FetchBackup;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.proof.Evidence;
import dev.quorate.core.smr.policy.link.InTransit;
import dev.quorate.crypto.Bytes;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Asks all replicas for the certificate of a backup's checkpoint, and again in each status interval unless an answer is in transit.
 *
 * <p>A new member has no handovers from
 * before its time. So after the first valid answer, the others get one interval to bring more of them. The client cannot verify
 * handovers, because it lacks the earlier configurations. So the file gets those of {@code f+1} replicas, and its reader chooses.
 */
final class HeadFetch {
    private final BackupChannel channel;
    private final ClusterConfig config;
    private final SequenceNumber at;
    private final BackupProbes probes;

    /** The number of the first request to each replica. Answers to earlier ones belong to an earlier attempt. */
    private final Map<ReplicaId, Long> firstAsked = new TreeMap<>();

    /** The replicas that have sent a certificate, valid or not. */
    private final Set<ReplicaId> answered = new TreeSet<>();

    /** The replicas that hold a checkpoint for another backup, with the client that they name. */
    private final Map<ReplicaId, Optional<ClientId>> busy = new TreeMap<>();

    /** What each replica with a valid certificate has sent. */
    private final Set<List<Bytes>> offers = new LinkedHashSet<>();

    private Optional<StableCertificate> certificate = Optional.empty();
    private long nextRoundMillis = Long.MIN_VALUE;

    HeadFetch(BackupChannel channel, ClusterConfig config, SequenceNumber at) {
        this.channel = channel;
        this.config = config;
        this.at = at;
        this.probes = new BackupProbes(channel, config, at);
    }

    /** Begins another round if it is time. */
    void ask() {
        if (certificate.isPresent() || channel.nowMillis() < nextRoundMillis) {
            return;
        }
        waitOneInterval();
        for (ClusterConfig.ReplicaInfo replica : config.replicas()) {
            if (!answered.contains(replica.id())
                    && probes.inTransit().maySend(replica.id(), InTransit.Topic.STABLE, at)) {
                FetchBackup fetch = new FetchBackup(channel.nextId(), FetchBackup.Kind.HEAD, at, 0, List.of());
                firstAsked.putIfAbsent(replica.id(), fetch.id().number());
                channel.send(config.epoch(), replica.id(), fetch);
            }
        }
        probes.send();
    }

    private void waitOneInterval() {
        nextRoundMillis = channel.nowMillis() + config.limits().get(Limit.STATUS_INTERVAL);
    }

    void onAnswer(BackupPart answer) {
        ReplicaId replica = answer.replica();
        if (probes.onAnswer(answer) || answer.fetch().number() < firstAsked.getOrDefault(replica, Long.MAX_VALUE)) {
            return;
        }
        if (answer.isBusy()) {
            busy.put(replica, answer.holder());
        } else if (!answer.content().isEmpty() && answered.add(replica)) {
            verified(answer.content())
                    .ifPresentOrElse(valid -> keep(valid, answer.handovers()), () -> channel.onWrongAnswer(replica));
        }
    }

    private Optional<StableCertificate> verified(Bytes frame) {
        try {
            return Optional.of(Evidence.OF_BACKUP.certificate(frame, config))
                    .filter(valid -> valid.sequenceNumber().equals(at));
        } catch (InvalidProofException e) {
            return Optional.empty();
        }
    }

    private void keep(StableCertificate valid, List<Bytes> offered) {
        if (valid.endsEpoch()) {
            return; // The backup starts over in the next one.
        }
        if (certificate.isEmpty()) {
            certificate = Optional.of(valid);
            waitOneInterval();
        }
        if (offered.stream().allMatch(frame -> frame.length() <= RecordKind.HANDOVER.maxBytes())) {
            offers.add(offered);
        }
    }

    /**
     * Whether so many replicas hold a checkpoint for another backup that no correct one may be left to serve this one. Byzantine replicas may be
     * among them, so the others get the rest of the round to answer.
     */
    boolean isBlocked() {
        boolean isSettled = busy.size() == config.n() || channel.nowMillis() >= nextRoundMillis;
        return certificate.isEmpty() && busy.size() >= config.n() - config.f() && isSettled;
    }

    /** The client whose backup blocks this one, if a correct replica has named it. */
    Optional<ClientId> blocker() {
        return busy.values().stream()
                .filter(named -> Collections.frequency(busy.values(), named) > config.f())
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Empty until it is time to go on. */
    Optional<StableCertificate> certificate() {
        boolean isSettled =
                config.epoch().isFirst() || answered.size() == config.n() || channel.nowMillis() >= nextRoundMillis;
        return isSettled ? certificate : Optional.empty();
    }

    /** The longest offers, one after the other. Each gets an equal share of the file's room, and loses its oldest frames. */
    List<Bytes> handovers() {
        List<List<Bytes>> longest = offers.stream()
                .sorted(Comparator.comparingInt(offer -> -offer.size()))
                .limit(config.f() + 1L)
                .toList();
        return longest.stream()
                .flatMap(offer ->
                        offer.stream().skip(Math.max(0, offer.size() - BackupHead.MAX_HANDOVERS / longest.size())))
                .toList();
    }
}
