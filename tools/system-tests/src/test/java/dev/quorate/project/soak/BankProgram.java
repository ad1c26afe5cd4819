package dev.quorate.project.soak;

import dev.quorate.core.MapService;
import dev.quorate.core.map.ChangeHistory;
import dev.quorate.gateway.GatewayCommand;
import dev.quorate.operator.OperatorCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** The program of the soak's replicas and gateway. It logs its footprint for each byte on its input, and ends with the soak. */
public final class BankProgram {
    private BankProgram() {}

    public static void main(String[] args) {
        MapService service = Books.service();
        Thread probe = new Thread(() -> answerProbes(service.serviceMap().history()), "footprint");
        probe.setDaemon(true);
        probe.start();
        System.exit(OperatorCommand.execute("bank", () -> service, List.of(new GatewayCommand(Bank.class)), args));
    }

    private static void answerProbes(ChangeHistory history) {
        try {
            while (System.in.read() >= 0) {
                System.err.println(Footprints.ofThisProcess(history));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Runtime.getRuntime().halt(1);
    }
}
