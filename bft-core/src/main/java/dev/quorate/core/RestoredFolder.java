package dev.quorate.core;

import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.crypto.KeyFiles;
import dev.quorate.crypto.PrivateFiles;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigProvider;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The files of a restored cluster, except for its stores. {@code cluster.yaml} comes last, so nothing starts from half a folder. */
final class RestoredFolder {
    private final ClusterFolder folder;

    /** The private keys in the old cluster's folder. */
    private final Map<PublicKey, PrivateKey> oldKeys = new HashMap<>();

    RestoredFolder(Path path, Optional<ClusterFolder> old) throws IOException {
        folder = new ClusterFolder(path);
        if (PrivateFiles.exists(folder.configFile())) {
            throw new ConfigException(path + " holds a cluster already: restore into a new folder");
        }
        if (old.isPresent()) {
            SignatureScheme scheme = SignatureScheme.named(old.get().config().signatureScheme());
            String names = "{replica,client,admin}-*.{key,key.next}";
            try (DirectoryStream<Path> files =
                    Files.newDirectoryStream(old.get().path(), names)) {
                for (Path file : files) {
                    PrivateKey key = Identity.load(file).key();
                    oldKeys.put(ClusterFolder.publicKey(scheme, key), key);
                }
            }
        }
    }

    ClusterFolder folder() {
        return folder;
    }

    /** The numbers of the replicas whose keys are on this party's card, or in its old folder. */
    List<Integer> ownReplicas(ClusterConfig members) throws IOException {
        Party party = new Party(folder.path());
        Optional<Integer> ofCard = party.isWaiting()
                ? Optional.ofNullable(party.numbers(members).get(Card.Role.REPLICA))
                : Optional.empty();
        return members.replicas().stream()
                .filter(replica -> oldKeys.containsKey(replica.key()) || ofCard.equals(Optional.of(replica.number())))
                .map(ReplicaInfo::number)
                .toList();
    }

    /** Makes a USIG of the same kind for each of these members, if they have USIGs. */
    Optional<UsigConfig> newUsigs(ClusterConfig members) throws IOException {
        if (members.usig().isEmpty()) {
            return Optional.empty();
        }
        UsigConfig old = members.usig().get();
        List<UsigContext> contexts = members.replicas().stream()
                .map(replica -> new UsigContext(folder.usigDirectory(replica.number()), old.settings()))
                .toList();
        try {
            return Optional.of(new UsigConfig(
                    old.provider(),
                    old.settings(),
                    UsigProvider.named(old.provider()).initAll(contexts)));
        } catch (IllegalArgumentException e) {
            throw new ConfigException("usig: " + e.getMessage(), e);
        }
    }

    /** Copies the old keys that {@code config} lists, and writes it. The keys of a card get their numbers when the party joins. */
    void complete(ClusterConfig config) throws IOException {
        for (ReplicaInfo replica : config.replicas()) {
            if (copy(replica.key(), folder.replicaKey(replica.number()))) {
                folder.neverStarted(replica.number());
                PrivateFiles.giveToFolderOwner(folder.usigDirectory(replica.number()));
            }
        }
        for (ClientInfo client : config.clients()) {
            copy(client.key(), folder.clientKey(client.id().value()));
        }
        List<PublicKey> administrators = config.administrators().keys();
        for (int number = 0; number < administrators.size(); number++) {
            copy(administrators.get(number), folder.administratorKey(number));
        }
        Path written = folder.path().resolve("cluster.yaml.partial");
        PrivateFiles.sync(Files.writeString(written, config.toYaml()));
        PrivateFiles.giveToFolderOwner(written);
        Files.move(written, folder.configFile());
        PrivateFiles.syncDirectory(folder.path());
    }

    /** Returns whether the old folder has that key. */
    private boolean copy(PublicKey key, Path file) throws IOException {
        boolean isOwn = oldKeys.containsKey(key);
        if (isOwn && !PrivateFiles.exists(file)) {
            KeyFiles.write(file, oldKeys.get(key));
            PrivateFiles.sync(file);
            PrivateFiles.giveToFolderOwner(file);
        }
        return isOwn;
    }
}
