package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.testing.Programs;
import dev.quorate.testing.Python;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

@Tag("long")
class FirmsGuideTest {
    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void theAuctionClosesWithoutClientsAndItsReceiptHoldsNoOtherBid(@TempDir Path dir) throws Exception {
        List.of("openssl", "age").forEach(Programs::assumeInstalled);
        try (GuideReader reader = new GuideReader(dir)) {
            String pom = Sources.groups("(?s)```xml\n(.*?)```", Sources.read(Sources.ROOT.resolve("docs/tutorial.md")))
                    .get(0);
            Files.writeString(reader.project.resolve("pom.xml"), pom.replace("visits", "auction"));
            Sources.copyExample("auction", reader.project);
            Files.copy(
                    Sources.ROOT.resolve("docs/examples/check_receipt.py"), reader.project.resolve("check_receipt.py"));
            reader.type("python3() { command " + Python.with("ecdsa, yaml") + " \"$@\"; }\n");

            reader.follow("docs/build/parties.md");

            String text = new ObjectMapper()
                    .readTree(reader.project.resolve("sale.receipt").toFile())
                    .get("receipt")
                    .asString("");
            byte[] receipt = Receipt.decode(Bytes.wrap(text.getBytes(StandardCharsets.UTF_8)))
                    .encode()
                    .toArray();
            assertThat(new String(receipt, StandardCharsets.ISO_8859_1))
                    .contains("gamma")
                    .doesNotContain("beta", "age-encryption");
        }
    }
}
