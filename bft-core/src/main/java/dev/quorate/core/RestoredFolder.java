package dev.quorate.core;

import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.folder.FolderFiles;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.crypto.files.FolderAttempt;
import dev.quorate.crypto.files.KeyFiles;
import dev.quorate.crypto.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The files of a restored cluster, except for its stores. {@code cluster.yaml} comes last, so nothing starts from half a
 * directory.
 */
final class RestoredFolder {
    private final ClusterFolder folder;

    /** The private keys in the old cluster's directory. */
    private final Map<PublicKey, PrivateKey> oldKeys = new HashMap<>();

    RestoredFolder(Path path, Optional<ClusterFolder> old) throws IOException {
        folder = new ClusterFolder(path);
        if (PrivateFiles.exists(folder.configFile())) {
            throw new ConfigException(path + " already holds a cluster: restore into a new directory");
        }
        if (old.isPresent()) {
            PrivateFiles.createFolderLike(path, old.get().path());
            SignatureScheme scheme = SignatureScheme.named(old.get().config().signatureScheme());
            String names = "{replica,client,admin}-*.{key,key.next}";
            try (DirectoryStream<Path> files =
                    Files.newDirectoryStream(old.get().path(), names)) {
                for (Path file : files) {
                    PrivateKey key = Identity.load(file).key();
                    oldKeys.put(FolderFiles.publicKey(scheme, key), key);
                }
            }
        }
    }

    ClusterFolder folder() {
        return folder;
    }

    /**
     * The number of the replica on the directory's card. A card joins a cluster only once, so a replica that has voted there
     * cannot be given a second first start.
     */
    int replicaOfCard(ClusterConfig members) throws IOException {
        Party party = new Party(folder.path());
        if (!party.isWaiting()) {
            throw new ConfigException(
                    folder.path() + " has no new card: specify the directory in which you created it");
        }
        Card card = party.card();
        if (card.key(Card.Role.REPLICA).flatMap(members::replicaWithKey).isEmpty()) {
            throw new ConfigException(
                    "none of the new replicas belongs to " + card.name() + ": name all cards. A party without"
                            + " a replica restores nothing: it gets cluster.yaml from the others, and checks its fingerprint");
        }
        oldKeys.keySet().removeAll(card.keys().values()); // The card may name an old external key.
        return party.numbers(members).get(Card.Role.REPLICA);
    }

    /** Whether the old directory has the keys of all these replicas. */
    boolean hasOldKeysOf(ClusterConfig members) {
        return members.replicas().stream().map(ReplicaInfo::key).allMatch(oldKeys::containsKey);
    }

    /** Creates a USIG of the same kind for each of these members, if they have USIGs. */
    Optional<UsigConfig> newUsigs(Bytes clusterId, ClusterConfig members) throws IOException {
        if (members.usig().isEmpty()) {
            return Optional.empty();
        }
        UsigConfig old = members.usig().get();
        return Optional.of(folder.newUsigs(old.provider(), old.settings(), clusterId, members.replicas()));
    }

    /**
     * Copies the old keys that {@code config} lists, and writes it. The keys of a card get their numbers when the party joins.
     *
     * @param replicas the numbers of those that have stores here
     */
    void complete(ClusterConfig config, List<Integer> replicas, FolderAttempt attempt) throws IOException {
        List<PublicKey> administrators = config.administrators().keys();
        attempt.claim(Stream.concat(
                folder.filesOfMembers(config),
                IntStream.range(0, administrators.size()).mapToObj(folder::administratorKey)));
        for (int number : replicas) {
            ReplicaInfo replica = ClusterFolder.replica(config, number);
            if (copy(replica.key(), folder.replicaKey(replica.number()))) {
                folder.markAsNew(replica.number());
                PrivateFiles.giveToFolderOwner(folder.usigDirectory(replica.number()));
            }
        }
        for (ClientInfo client : config.clients()) {
            copy(client.key(), folder.clientKey(client.id().value()));
        }
        for (int number = 0; number < administrators.size(); number++) {
            copy(administrators.get(number), folder.administratorKey(number));
        }
        if (PrivateFiles.exists(folder.configFile())) {
            throw new FileAlreadyExistsException(folder.configFile().toString());
        }
        DurableWrite.FOLDER_FILE.replace(folder.configFile(), config.toYaml());
    }

    /** Returns whether the old directory has that key. */
    private boolean copy(PublicKey key, Path file) throws IOException {
        boolean isOwn = oldKeys.containsKey(key);
        if (isOwn && !PrivateFiles.exists(file)) {
            KeyFiles.writeForFolder(file, oldKeys.get(key));
        }
        return isOwn;
    }
}
