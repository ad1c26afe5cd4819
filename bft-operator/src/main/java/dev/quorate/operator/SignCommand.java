package dev.quorate.operator;

import dev.quorate.core.ChangeText;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.SignedChange;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code sign}: an administrator agrees to a change that another one has made. */
@Command(
        name = "sign",
        description = {
            "Show what a change does that another administrator has made, and sign it with the keys in DIR.",
            "DIR/cluster.yaml has to be the current one. With a client's key in DIR, this asks the replicas for it."
        })
public final class SignCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "DIR", description = "A folder with cluster.yaml and administrators' keys.")
    private Path path;

    @Parameters(index = "1", paramLabel = "FILE", description = "The change; the signatures are added to it.")
    private Path file;

    @Option(names = "--dry-run", description = "Show what the change does, and do not sign it.")
    private boolean dryRun;

    @Override
    public Integer call() throws IOException, InterruptedException {
        ClusterFolder folder = new ClusterFolder(path);
        ClusterConfig inForce = FolderToShow.inForce(folder);
        folder.keep(inForce);
        ChangeFile waiting = new ChangeFile(file);
        SignedChange change = waiting.read();
        ClusterConfig next = waiting.next(change, inForce);
        PrintWriter out = spec.commandLine().getOut();
        new ChangePreflight(inForce, next).say(out);
        ChangeText.newKeys(inForce, next).forEach(out::println);
        if (!dryRun) {
            SignedChange more = waiting.add(change.signedBy(inForce, folder.signers(inForce)));
            out.printf(
                    "%s has %d of the %d signatures that are needed%n",
                    file, more.signatures().size(), SignedChange.needed(inForce));
        }
        return 0;
    }
}
