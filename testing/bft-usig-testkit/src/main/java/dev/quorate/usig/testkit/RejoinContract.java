package dev.quorate.usig.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.usig.IssuedUi;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigStateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Test;

/**
 * A replica that has lost its store, and perhaps its USIG's directory, rejoins with a new generation. These tests make the calls
 * that it makes.
 */
public interface RejoinContract extends HasWorkbench {
    @Test
    default void aReplicaThatLostItsStoreRejoins() throws Exception {
        List<UsigContext> cluster = bench().cluster(2);

        assertRejoins(cluster, use(cluster.get(0)));
    }

    @Test
    default void aReplicaThatLostItsDiskRejoins() throws Exception {
        assertRejoinsAfter(Files::delete);
    }

    @Test
    default void aReplicaWhoseFilesAreDamagedRejoins() throws Exception {
        assertRejoinsAfter(path -> {
            if (Files.isRegularFile(path)) {
                Files.write(path, Arrays.copyOf(Files.readAllBytes(path), (int) Files.size(path) / 2));
            }
        });
    }

    /** A shared secret is spared, because an operator copies it from a peer. */
    private void assertRejoinsAfter(ThrowingConsumer<Path> harm) throws Exception {
        List<UsigContext> cluster = bench().cluster(2);
        UsigContext own = cluster.get(0);
        UsigContext peer = cluster.get(1);
        UsigIdentity before = use(own);
        UsigIdentity stranger = bench().provider().renew(peer, use(peer).epoch() + 2);
        assumeTrue(
                bench().provider().mayFollow(peer, before, stranger),
                "the other replicas accept no unknown key, so an administrator has to name the USIG that replaces a lost one");
        if (stranger.attestation().isEmpty()) {
            bench().notChecked(
                            "that a compromised replica cannot rejoin with a key of its own. mayFollow accepts an unknown key without an attestation");
        }

        List<Path> shared = new ArrayList<>();
        for (Path path : contents(own)) {
            if (isSame(path, peer.directory().resolve(own.directory().relativize(path)))) {
                shared.add(path);
            } else if (shared.stream().noneMatch(file -> file.startsWith(path))) {
                harm.accept(path);
            }
        }
        bench().afterDiskLoss(own, peer);

        assertRejoins(cluster, before);
    }

    private static boolean isSame(Path file, Path other) throws IOException {
        return Files.isRegularFile(file)
                && Files.isRegularFile(other)
                && Files.size(file) > 0
                && Files.mismatch(file, other) < 0;
    }

    private UsigIdentity use(UsigContext context) throws IOException {
        try (Usig usig = bench().open(context)) {
            Workbench.create(usig, 1);
            return usig.identity();
        }
    }

    /** The directory comes last. */
    private static List<Path> contents(UsigContext context) throws IOException {
        if (!Files.exists(context.directory())) {
            return List.of();
        }
        try (Stream<Path> paths = Files.walk(context.directory())) {
            return paths.sorted(Comparator.reverseOrder()).toList();
        }
    }

    private void assertRejoins(List<UsigContext> cluster, UsigIdentity before) throws Exception {
        Usig usig;
        try {
            usig = renewed(cluster.get(0), before.epoch() + 2);
        } catch (IOException | RuntimeException e) {
            throw new AssertionError(
                    "the replica stops instead of rejoining: " + e
                            + ". If an operator has to act first, override afterDiskLoss",
                    e);
        }
        UsigIdentity now = usig.identity();
        assertThat(now.epoch()).as("the new generation").isGreaterThanOrEqualTo(before.epoch() + 2);
        assertThat(bench().provider().mayFollow(cluster.get(1), before, now))
                .as("mayFollow")
                .isTrue();
        IssuedUi first = Workbench.create(usig, 1).get(0);
        assertThat(first.ui().counter()).isEqualTo(1);
        assertThat(bench().verifier(cluster.get(1), now).verify(first.message(), first.ui()))
                .as("whether a peer accepts the first identifier")
                .isTrue();
    }

    private Usig renewed(UsigContext context, long epoch) throws Exception {
        try {
            bench().open(context).close();
        } catch (UsigStateException e) {
            // A replica that has to rejoin expects this. Any other exception stops it.
        }
        UsigIdentity made;
        try {
            made = UsigProvider.renewOrInit(bench().provider(), context, epoch);
        } catch (UsigStateException e) {
            if (e.reason() != UsigStateException.Reason.UNREACHABLE) {
                throw e;
            }
            // Its process has gone with its files. An operator recreates them, and starts it.
            bench().stop(context);
            made = bench().provider().renewForChange(context, epoch);
            bench().start(context);
        }
        return bench().open(context, Optional.of(new KnownCounter(made.epoch(), 0)));
    }
}
