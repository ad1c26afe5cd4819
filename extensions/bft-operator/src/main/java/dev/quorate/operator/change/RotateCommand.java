package dev.quorate.operator.change;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.InvocationException;
import dev.quorate.core.SignedChange;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.ExternalKey;
import dev.quorate.crypto.PublicKey;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ExternalKeyReference;
import dev.quorate.operator.cli.HexBytes;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code keys rotate}. */
@Command(
        name = "rotate",
        description = {
            "Rotate the keys of replicas and clients. An old key stops working as soon as the new one takes effect.",
            "Replicas and clients pick up their new keys from their cluster directories, and keep running.",
            "To keep the cluster fast, keys are rotated in steps: the clients in up to "
                    + RotateCommand.CLIENT_STEPS
                    + " groups, then f replicas at a time. If other administrators must sign too, all keys are rotated at once."
        })
final class RotateCommand implements Callable<Integer> {
    /** Few, because absent members can follow only a limited number of changes. */
    static final int CLIENT_STEPS = 4;

    /** So many clients connect anew without holding anybody up. */
    private static final int FEW_CLIENTS = 4;

    @Spec
    private CommandSpec spec;

    @Mixin
    private ChangeOptions.Risky options;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "WHOSE",
            description = "replica-N, client-N, or 'all' for every replica and client.")
    private List<String> names;

    @Option(
            names = "--key",
            paramLabel = "HEX",
            converter = HexBytes.class,
            description = "The new public key of a single member, printed by '${ROOT-COMMAND-NAME}"
                    + " keys new' on its machine (default: generate keys in DIR).")
    private Bytes key;

    /** Who still has the old key, step by step; null before the first step. */
    private Deque<List<Member>> steps;

    private record Member(boolean isReplica, int number) {
        static Member parse(String name) {
            if (!name.matches("(replica|client)-\\d{1,9}")) {
                throw CliException.mistake("'" + name + "' is not replica-N, client-N or all");
            }
            return new Member(name.startsWith("replica"), Integer.parseInt(name.substring(name.indexOf('-') + 1)));
        }

        String name() {
            return (isReplica ? "replica-" : "client-") + number;
        }

        Path file(ClusterFolder folder) {
            return isReplica ? folder.replicaKey(number) : folder.clientKey(number);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (key != null && (names.size() > 1 || names.get(0).equals("all"))) {
            throw CliException.mistake("--key is for one member");
        }
        do {
            try {
                Reconfiguration.run(options, this::planStep);
            } catch (CliException | InvocationException e) {
                sayWhoIsLeft();
                throw e;
            }
            // Without steps, it has only finished an interrupted run. It cannot tell who had a turn then, or whether
            // that key has leaked since, so it begins again.
        } while (steps == null ? key == null && !options.isDryRun() : !steps.isEmpty());
        return 0;
    }

    private void sayWhoIsLeft() {
        if (steps != null && !steps.isEmpty()) {
            String left = steps.stream().flatMap(List::stream).map(Member::name).collect(Collectors.joining(" "));
            spec.commandLine().getOut().println("stopped; these were not tried, and keep their keys: " + left);
        }
    }

    private void planStep(PendingChange pending) throws IOException {
        if (steps == null) {
            ClusterConfig inForce = pending.inForce();
            boolean signsAlone = pending.folder().signers(inForce).size() >= SignedChange.needed(inForce);
            steps = new ArrayDeque<>(signsAlone ? inSteps(members(pending), inForce.f()) : List.of(members(pending)));
        }
        for (Member member : steps.remove()) {
            rotate(pending, member);
        }
    }

    /**
     * A member with another key has to connect anew. Meanwhile a quorum is to stay connected, and the replicas are not to be busy
     * with all handshakes at once.
     */
    private static List<List<Member>> inSteps(List<Member> members, int f) {
        Map<Boolean, List<Member>> byKind = members.stream().collect(Collectors.partitioningBy(Member::isReplica));
        List<Member> clients = byKind.get(false);
        List<List<Member>> all = groups(clients, Math.max(FEW_CLIENTS, Math.ceilDiv(clients.size(), CLIENT_STEPS)));
        all.addAll(groups(byKind.get(true), Math.max(1, f)));
        return all;
    }

    private static List<List<Member>> groups(List<Member> members, int size) {
        List<List<Member>> groups = new ArrayList<>();
        for (int from = 0; from < members.size(); from += size) {
            groups.add(members.subList(from, Math.min(from + size, members.size())));
        }
        return groups;
    }

    /** All that were named. Whatever is wrong with one is found before the first step. */
    private List<Member> members(PendingChange pending) throws IOException {
        List<Member> members = new ArrayList<>();
        if (names.equals(List.of("all"))) {
            pending.inForce().replicas().forEach(replica -> members.add(new Member(true, replica.number())));
            pending.inForce()
                    .clients()
                    .forEach(client -> members.add(new Member(false, client.id().value())));
        } else {
            names.stream().distinct().map(Member::parse).forEach(members::add);
        }
        for (Member member : members) {
            if (member.isReplica()) {
                ClusterFolder.replica(pending.inForce(), member.number());
            } else {
                client(pending.inForce(), member.number());
            }
            if (key == null) {
                requireHere(pending, member);
            }
            if (!options.isForced()) {
                checkExternalKeys(member.file(pending.folder()));
            }
        }
        return members;
    }

    private void requireHere(PendingChange pending, Member member) {
        Path file = member.file(pending.folder());
        String advice =
                "on the member's machine, run '%s keys new DIR/%s.next' with its cluster directory as DIR, and pass the output with --key"
                        .formatted(Program.of(spec).startedAs(), file.getFileName());
        if (!Files.exists(file)) {
            throw CliException.mistake(file + " is not here: " + advice);
        }
        if (member.isReplica() && !pending.runsHere(member.number()) && !options.isForced()) {
            throw CliException.mistake("replica " + member.number() + " has no store here: " + advice
                    + "; if it uses this directory anyway, use --force");
        }
    }

    /** A new external key must sign, and no key moves back to the disk by accident. */
    private void checkExternalKeys(Path file) throws IOException {
        Path next = ClusterFolder.next(file);
        Optional<ExternalKey> external = ExternalKeyReference.in(next);
        if (external.isPresent()) {
            external.get().test();
        } else if (key == null
                && !Files.exists(next)
                && ExternalKeyReference.in(file).isPresent()) {
            throw CliException.mistake(
                    "%s names an external key. First run '%s keys new %s', with --external unless the new key belongs on the disk"
                            .formatted(file, Program.of(spec).startedAs(), Text.quote(next)));
        }
    }

    private void rotate(PendingChange pending, Member member) throws IOException {
        Path file = member.file(pending.folder());
        PublicKey next = nextKey(pending, ClusterFolder.next(file));
        if (key == null && !options.isForced()) {
            requireSameOwner(file, ClusterFolder.next(file));
        }
        if (member.isReplica()) {
            pending.change().replicaKey(pending.idOf(member.number()), next);
        } else {
            pending.change()
                    .clientKey(client(pending.inForce(), member.number()).id(), next);
        }
    }

    /** Only its owner can read a key. */
    private static void requireSameOwner(Path old, Path next) throws IOException {
        UserPrincipal owner = Files.getOwner(old);
        if (!Files.getOwner(next).equals(owner)) {
            throw CliException.mistake("nothing has been changed: " + old + " belongs to " + owner.getName()
                    + ", who could not read the new key; run the command as that user");
        }
    }

    /** A key that is there already stays: a change that was interrupted or waits for signatures may need it. */
    private PublicKey nextKey(PendingChange pending, Path file) throws IOException {
        if (key != null || !Files.exists(file)) {
            return pending.newKey(file, key);
        }
        if (ExternalKeyReference.in(file).isEmpty()) {
            spec.commandLine()
                    .getOut()
                    .println(file + " was generated earlier; if somebody may have copied it, rotate again");
        }
        return ClusterFolder.publicKey(file, pending.inForce().signatureScheme());
    }

    private static ClientInfo client(ClusterConfig inForce, int number) {
        return inForce.clientNumbered(number).orElseThrow(() -> CliException.mistake("there is no client " + number));
    }
}
