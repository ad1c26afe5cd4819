package auction;

import dev.quorate.gateway.GatewayCommand;
import dev.quorate.operator.OperatorCommand;
import java.util.List;

public final class Main {
    public static void main(String[] args) {
        if (args.length > 0 && !args[0].matches("replica|gateway")) {
            System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "error");
        }
        List<GatewayCommand> more = List.of(new GatewayCommand(Auctions.class));
        System.exit(OperatorCommand.execute("auction", AuctionHouse::service, more, args));
    }
}
