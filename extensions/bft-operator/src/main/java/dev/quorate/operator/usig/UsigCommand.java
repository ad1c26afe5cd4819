package dev.quorate.operator.usig;

import dev.quorate.core.ClusterFolder;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigStateException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code usig}: enrols hardware USIGs, and removes those of any kind. */
@Command(
        name = "usig",
        description = "Verify that another party's USIG is in a genuine device, such as a TPM, or remove your own.",
        subcommands = {
            ChallengeCommand.class,
            UsigCommand.Answer.class,
            UsigCommand.Check.class,
            UsigCommand.Remove.class
        })
public final class UsigCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing");
    }

    static void requireFolder(Path path) {
        if (!Files.isDirectory(path)) {
            throw CliException.mistake(path + " is not a directory; name the directory of your own card first");
        }
    }

    private static List<OwnUsig> ownUsigs(Path path) throws IOException {
        requireFolder(path);
        List<OwnUsig> own = OwnUsig.in(path);
        if (own.isEmpty()) {
            throw CliException.mistake(
                    path + " has no USIG in a device; use the directory in which 'card' or 'keys usig' created one."
                            + " A USIG without an enrolment cannot be verified");
        }
        return own;
    }

    /** {@code usig answer}. */
    @Command(name = "answer", description = "Answer challenges with your device. Your replica may keep running.")
    static final class Answer implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Parameters(index = "0", paramLabel = "DIR", description = "Your cluster directory, on the replica's machine.")
        private Path path;

        @Parameters(index = "1..*", arity = "1..*", paramLabel = "CHALLENGE", description = "The files you were sent.")
        private List<Path> files;

        @Override
        public Integer call() throws IOException {
            List<OwnUsig> own = ownUsigs(path);
            for (Path file : files) {
                String name =
                        file.getFileName() == null ? "" : file.getFileName().toString();
                Path answer = path.resolve(name.replaceFirst("\\.challenge$", "") + EnrolmentFile.ANSWER.suffix());
                EnrolmentFile.ANSWER.write(answer, answer(own, file));
                spec.commandLine()
                        .getOut()
                        .printf(
                                "Send %s to the party that made the challenge, for 'usig check'. It convinces only"
                                        + " that party.%n",
                                Text.escape(answer.toString()));
            }
            return 0;
        }

        private List<Bytes> answer(List<OwnUsig> own, Path file) throws IOException {
            List<Bytes> challenge = EnrolmentFile.CHALLENGE.read(file);
            OwnUsig usig = own.stream()
                    .filter(its -> its.claim().id().equals(challenge.get(0)))
                    .findFirst()
                    .orElseThrow(() -> CliException.mistake(file + " is for a different card from the one in " + path
                            + "; send its author your current card"));
            UsigClaim claim = usig.claim();
            try {
                return List.of(
                        claim.id(),
                        Enrolments.idOf(challenge.get(1)),
                        claim.enrolment().answer(usig.context(), claim.identity(), claim.digest(), challenge.get(1)));
            } catch (IllegalArgumentException e) {
                throw CliException.mistake(file + ": " + e.getMessage(), e);
            }
        }
    }

    /** {@code usig check}. */
    @Command(name = "check", description = "Check the answers to your challenges, and remember the verified USIGs.")
    static final class Check implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Parameters(index = "0", paramLabel = "DIR", description = "The directory in which you created the challenges.")
        private Path path;

        @Parameters(index = "1..*", arity = "1..*", paramLabel = "ANSWER", description = "The files you were sent.")
        private List<Path> files;

        @Override
        public Integer call() throws IOException {
            requireFolder(path);
            PrintWriter out = spec.commandLine().getOut();
            for (Path file : files) {
                Enrolments.Proven proven = new Enrolments(path).check(file);
                out.printf(
                        "Verified: the key of the USIG of %s is in %s.%n",
                        proven.claim().name(), Text.escape(proven.certifiedBy()));
            }
            out.println("Not proven: who has the device, that nobody has opened it, and that nobody can restore an"
                    + " earlier state of a virtual one.");
            out.printf(
                    "Before you join or sign, see that '%s fingerprint' or 'sign --dry-run' lists each USIG as"
                            + " verified.%n",
                    Program.of(spec).startedAs());
            return 0;
        }
    }

    /** {@code usig remove}. */
    @Command(
            name = "remove",
            description = "Permanently delete your USIG, also from its device. Stop its replica first.")
    static final class Remove implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Parameters(index = "0", paramLabel = "DIR", description = "Your cluster directory, on the replica's machine.")
        private Path path;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "N",
                description = "The replica's number, if DIR has several USIGs or has lost usig-N.")
        private Integer number;

        @Option(
                names = "--yes",
                description = "Confirm the deletion. Without this, the command only shows what it would delete.")
        private boolean isConfirmed;

        @Mixin
        private UsigOptions typed;

        @Override
        public Integer call() throws IOException {
            UsigDirectory usig = chosen();
            UsigChoice choice = typed.choiceOr(usig.choice())
                    .orElseThrow(() -> CliException.mistake("no file in " + path + " names the provider of "
                            + usig.path() + "; name it with --usig, and give its settings with --usig-setting"));
            UsigContext context = usig.context(choice.settings());
            UsigProvider provider = choice.find();
            if (!isConfirmed) {
                throw CliException.mistake("nothing has been changed: this would delete " + usig.path()
                        + ", and the key and the counter wherever the provider " + choice.provider()
                        + " keeps them. The replica could never vote with them again. To do that, add --yes");
            }
            requireClosed(provider, context);
            boolean hadDirectory = PrivateFiles.exists(usig.path());
            List<String> removed = choice.remove(context);
            PrintWriter out = spec.commandLine().getOut();
            removed.forEach(line -> out.println(Text.escape(line)));
            if (removed.isEmpty()) {
                out.println("The provider " + choice.provider() + " has deleted nothing outside " + usig.path() + ".");
            }
            if (hadDirectory) {
                out.println("Deleted " + usig.path() + ".");
            }
            return 0;
        }

        /** A provider that keeps nothing outside its directory has no {@code remove} that would refuse. */
        private static void requireClosed(UsigProvider provider, UsigContext context) throws UsigStateException {
            try {
                provider.open(context, Optional.empty()).close();
            } catch (IOException | RuntimeException e) {
                if (e instanceof UsigStateException state && state.reason() == UsigStateException.Reason.IN_USE) {
                    throw state;
                }
                // A USIG that is damaged or lost can still be removed.
            }
        }

        private UsigDirectory chosen() throws IOException {
            requireFolder(path);
            if (number != null) {
                return new UsigDirectory(new ClusterFolder(path), OptionalInt.of(number));
            }
            List<UsigDirectory> all = UsigDirectory.in(path);
            if (all.size() != 1) {
                throw CliException.mistake(path + " has "
                        + (all.isEmpty()
                                ? "no USIG; if it has lost usig-N, give that N"
                                : all.stream()
                                                .map(usig -> usig.path().getFileName())
                                                .toList() + "; give the N of usig-N"));
            }
            return all.get(0);
        }
    }
}
