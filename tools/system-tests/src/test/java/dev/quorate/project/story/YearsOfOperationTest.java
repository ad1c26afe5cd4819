package dev.quorate.project.story;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.project.story.Machine.Build;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Four parties follow the manual, each with its own machine: they found a cluster, upgrade Quorate and their service under load,
 * back up, lose two disks, and restore.
 */
@Tag("long")
@Isolated
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class YearsOfOperationTest {
    private static final List<String> NAMES = List.of("ash", "birch", "cedar", "douglas");
    private static final String CARDS =
            NAMES.stream().map(name -> name + ".card").collect(Collectors.joining(" "));
    private static final String WAIT = " --timeout " + Patience.LIMIT.toSeconds();
    private static final Pattern FINGERPRINT = Pattern.compile("(\\p{XDigit}{4}-){9}\\p{XDigit}{4}");
    private static final Pattern ACKNOWLEDGED = Pattern.compile("acknowledged (\\d+) (\\d+) ms");
    private static final Build THIS_RELEASE = new Build(Optional.empty(), false);
    private static final Build IN_CENTS = new Build(Optional.empty(), true);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path world;

    private final List<Machine> parties = new ArrayList<>();
    private Network network;
    private Protocol protocol;
    private Machine office;
    private String fingerprint;
    private int changes;

    @AfterEach
    void switchOff() throws IOException {
        parties.forEach(Machine::close);
        Optional.ofNullable(office).ifPresent(Machine::close);
        if (network != null) {
            network.close();
        }
    }

    @Test
    void minBftOnOneMachine() throws Exception {
        protocol = Protocol.MINBFT;
        network = new Network.Loopback();
        play();
    }

    /** Network namespaces need Linux, iproute2 and root. */
    @Test
    void pbftInNetworkNamespacesIfPossible() throws Exception {
        protocol = Protocol.PBFT;
        if (Network.Namespaces.areAvailable()) {
            Network.Namespaces namespaces = new Network.Namespaces();
            network = namespaces;
            namespaces.connect(NAMES.size() + 1);
        } else {
            System.out.println("Without network namespaces, all parties share the loopback interface");
            network = new Network.Loopback();
        }
        play();
    }

    private void play() throws Exception {
        Build previous = Build.previous(world.resolve("previous"));
        for (String name : NAMES) {
            parties.add(new Machine(name, world, network.enter(parties.size()), previous));
        }
        found();
        startClients(previous); // They are never upgraded.

        replaceCode(1, THIS_RELEASE);
        assertThat(parties.get(1).run(1, "upgrade level home 9")).contains("runs up to level 8");
        replaceCode(1, previous);
        replaceCodeEverywhere(THIS_RELEASE);
        change("upgrade level home 9");

        replaceCode(2, IN_CENTS);
        replaceCode(2, THIS_RELEASE);
        replaceCodeEverywhere(IN_CENTS);
        change("upgrade service home 1");
        assertThat(parties.get(3).run("upgrade home")).contains("level 9, service version 1");

        String backedUp = fingerprintIn(parties.get(2).run("backup home monday.backup"));
        parties.get(2).send("monday.backup", office, "monday.backup");
        office.run("verify-backup monday.backup --fingerprint " + backedUp);
        awaitProgress(); // These writes are in no backup.
        assertThat(Files.readString(office.log())).doesNotContain("failed");

        loseTwoDisks();
        restore(backedUp);

        Map<Long, Long> prices = prices();
        assertThat(prices.keySet().containsAll(acknowledged(1)))
                .as("all acknowledged writes are there")
                .isTrue();
        assertThat(prices).allSatisfy((article, price) -> assertThat(price).isEqualTo(100 * article));
        System.out.println(protocol + ": " + acknowledged(1).size() + " writes; the longest took "
                + Collections.max(acknowledged(2)) + " ms");
    }

    // --- creating.md

    private void found() throws Exception {
        makeCards("home");
        Machine assembler = parties.get(0);
        fingerprint = fingerprintIn(assembler.run("found home " + CARDS));
        for (Machine party : parties) {
            if (!party.equals(assembler)) {
                assembler.send("home/cluster.yaml", party, "home/cluster.yaml");
            }
            party.startReplica("home", fingerprint);
        }
        awaitHealthy("home");
    }

    private void makeCards(String home) throws Exception {
        for (Machine party : parties) {
            party.run("card " + home + " " + party.name + " " + network.address(parties.indexOf(party)) + " --protocol "
                    + (protocol == Protocol.PBFT ? "pbft" : "minbft --usig ed25519"));
            for (Machine other : parties) {
                party.send(home + "/" + party.name + ".card", other, party.name + ".card");
            }
        }
    }

    private void awaitHealthy(String home) throws Exception {
        for (Machine party : parties) {
            eventually().until(() -> Files.exists(party.disk.resolve(home).resolve("joined")));
        }
        parties.get(0).run("status " + home + " --healthy" + WAIT);
    }

    private void startClients(Build build) throws Exception {
        office = new Machine("office", world, network.enter(NAMES.size()), build);
        for (Machine party : parties) {
            String key = "client-" + parties.indexOf(party) + ".key";
            Files.createDirectory(office.disk.resolve(party.name));
            party.send("home/" + key, office, party.name + "/" + key);
            party.send("home/cluster.yaml", office, party.name + "/cluster.yaml");
        }
        office.start(office.log(), "load " + String.join(" ", NAMES));
        awaitProgress();
    }

    // --- upgrading.md and reconfiguration.md

    private void replaceCodeEverywhere(Build build) throws Exception {
        for (int number = 0; number < parties.size(); number++) {
            replaceCode(number, build);
        }
    }

    private void replaceCode(int number, Build build) throws Exception {
        Machine party = parties.get(number);
        party.run("may-stop home " + number + WAIT);
        party.stopReplica();
        party.install(build);
        party.startReplica("home", fingerprint);
        party.run("status home --healthy" + WAIT);
    }

    /** Three of the four administrators sign, each at home. */
    private void change(String command) throws Exception {
        String file = "home/change-" + ++changes;
        assertThat(parties.get(0).run(1, command)).contains("1 of the 3 signatures");
        for (int signer = 1; signer <= 2; signer++) {
            parties.get(signer - 1).send(file, parties.get(signer), file);
            parties.get(signer).run("sign home " + file);
        }
        parties.get(2).run("apply home " + file);
        awaitProgress();
    }

    // --- restoring.md

    private void loseTwoDisks() throws Exception {
        for (Machine lost : parties.subList(0, 2)) {
            lost.close();
            lost.wipe();
        }
        assertThat(parties.get(3).run(1, "status home")).contains("unavailable");
        parties.forEach(Machine::close);
        office.close();
    }

    private void restore(String backedUp) throws Exception {
        for (Machine survivor : parties.subList(2, 4)) {
            String file = survivor.name + ".backup";
            survivor.run("backup home " + file + " --stores");
            for (Machine other : parties) {
                survivor.send(file, other, "from-" + file);
            }
        }
        makeCards("again");
        Set<String> fingerprints = new TreeSet<>();
        for (Machine party : parties) {
            String trust = Files.exists(party.disk.resolve("home"))
                    ? "--from home"
                    : "--revive-revoked-keys --backup-fingerprint " + backedUp;
            fingerprints.add(fingerprintIn(
                    party.run("restore again from-cedar.backup from-douglas.backup " + trust + " --cards " + CARDS)));
        }
        assertThat(fingerprints).hasSize(1);
        for (Machine party : parties) {
            party.startReplica("again", fingerprints.iterator().next());
        }
        awaitHealthy("again");
    }

    // --- what the clients see

    private void awaitProgress() throws IOException {
        int before = acknowledged(1).size();
        eventually().until(() -> acknowledged(1).size() > before + 200);
    }

    /** @param group 1 for the articles, 2 for the waits */
    private List<Long> acknowledged(int group) throws IOException {
        return ACKNOWLEDGED
                .matcher(Files.readString(office.log()))
                .results()
                .map(line -> Long.valueOf(line.group(group)))
                .toList();
    }

    private Map<Long, Long> prices() throws Exception {
        return Pattern.compile("price (\\d+) (\\d+)")
                .matcher(parties.get(0).run("list again"))
                .results()
                .collect(Collectors.toMap(line -> Long.valueOf(line.group(1)), line -> Long.valueOf(line.group(2))));
    }

    private static String fingerprintIn(String output) {
        Matcher found = FINGERPRINT.matcher(output);
        assertThat(found.find()).as(output).isTrue();
        return found.group();
    }
}
