package example.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.StringValue;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.UnfitException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Isolated
class VouchingTest {
    private static final String PROPERTY = "quorate.vouchFor";

    static final class Encoding implements Shop {
        @Override
        public String call(String text) {
            return HexFormat.of().formatHex(StringValue.of(text).toByteArray());
        }
    }

    static final class Verifying implements Shop {
        @Override
        public String call(String text) {
            byte[] message = text.getBytes(StandardCharsets.UTF_8);
            return "valid: " + Ed25519.verify(new byte[64], 0, new byte[32], 0, message, 0, message.length);
        }
    }

    @AfterEach
    void vouchForNothing() {
        System.clearProperty(PROPERTY);
    }

    @ParameterizedTest
    @ValueSource(classes = {Encoding.class, Verifying.class})
    void theRefusalOfALibrarySaysHowToVouchForIt(Class<? extends Shop> type) throws Shop.Denied {
        String refusal = catchThrowableOfType(UnfitException.class, () -> Shop.serviceOf(type))
                .getMessage();
        String option = refusal.substring(refusal.lastIndexOf(' ') + 1);
        assertThat(option).startsWith("-D" + PROPERTY + "=").doesNotContain("example");

        System.setProperty(PROPERTY, option.substring(option.indexOf('=') + 1));

        assertThat(ObjectClient.of(Shop.class, LocalClient.of(Shop.serviceOf(type)))
                        .call("a"))
                .isNotEmpty();
    }

    @Test
    void vouchingCoversOnlyWhatItNames() {
        System.setProperty(PROPERTY, "example.che, " + Mistakes.Now.class.getName());

        assertThatNoException().isThrownBy(() -> Shop.serviceOf(Mistakes.Now.class));
        assertThatThrownBy(() -> Shop.serviceOf(Mistakes.Uuid.class)).isInstanceOf(UnfitException.class);
    }

    @Test
    void anyOldServiceRunsIfItsPackageIsNamedButNoLonger() {
        System.setProperty(PROPERTY, "example");
        Shop.in(Mistakes.class).forEach(Shop::serviceOf);

        System.clearProperty(PROPERTY);

        assertThatThrownBy(() -> Shop.serviceOf(Mistakes.Now.class)).isInstanceOf(UnfitException.class);
    }
}
