package dev.quorate.sample.kv.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.InvocationException;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.objects.ObjectClient;
import dev.quorate.operator.OperatorCommand;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.testing.Patience;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Operates a cluster of {@link Bank}, as far as a replay needs it. */
record Production(ClusterFolder folder, BftClient client) {
    Bank bank() {
        return ObjectClient.of(Bank.class, client);
    }

    Path backUp(Path file) throws Exception {
        if (!client.cluster().clients().get(0).mayBackUp()) {
            run("clients", "backup", folder.path(), 0);
        }
        run("backup", folder.path(), file);
        return file;
    }

    Path export(Path file) {
        run("export-journal", folder.path(), file);
        return file;
    }

    /** Adds seven entries: a timer that fires, one that waits, a keyed call with a receipt, and a failure around a migration. */
    void work() {
        bank().reward("bob", Duration.ofMillis(1));
        Patience.eventually().until(() -> bank().summary().endsWith("timers: 0"));
        ObjectClient.of(Bank.class, new CallKey("key").on(Receipt.collecting(client, receipt -> {})))
                .transfer("bob", "ann", 5);
        run("upgrade", "service", folder.path(), 1);
        bank().reward("cy", Duration.ofDays(1));
        assertThatThrownBy(() -> bank().transfer("bob", "ann", Long.MAX_VALUE)).isInstanceOf(InvocationException.class);
        bank().transfer("ann", "ann", 7);
        bank().transfer("ann", "cy", 1);
    }

    static void run(Object... words) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        int exitCode = OneLineErrors.in(new CommandLine(new OperatorCommand()))
                .setOut(out)
                .setErr(out)
                .execute(Stream.of(words).map(String::valueOf).toArray(String[]::new));
        assertThat(exitCode).as("%s", text).isZero();
    }
}
