package auction;

import dev.quorate.gateway.GatewayCommand;
import dev.quorate.operator.OperatorCommand;
import java.util.List;

public final class Main {
    static void main(String[] args) {
        System.exit(OperatorCommand.execute("auction", AuctionHouse::service, List.of(new GatewayCommand(Auctions.class)), args));
    }
}
