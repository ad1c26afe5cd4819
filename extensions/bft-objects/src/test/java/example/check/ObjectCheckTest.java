package example.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.UnfitException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ObjectCheckTest {
    static Stream<Class<? extends Shop>> mistakes() {
        return Shop.in(Mistakes.class);
    }

    static Stream<Class<? extends Shop>> correctServices() {
        return Shop.in(Correct.class);
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void aMistakeIsRefusedWithItsCause(Class<? extends Shop> type) {
        UnfitException refusal = catchThrowableOfType(UnfitException.class, () -> Shop.serviceOf(type));

        assertThat(refusal).as(type.getSimpleName()).isNotNull();
        assertThat(refusal.getMessage().lines().findFirst().orElseThrow())
                .contains(type.getAnnotation(Mistakes.Reaches.class).value());
    }

    @ParameterizedTest
    @MethodSource("correctServices")
    void correctCodeIsAcceptedAndRuns(Class<? extends Shop> type) throws Shop.Denied {
        Shop shop = ObjectClient.of(Shop.class, LocalClient.of(Shop.serviceOf(type)));

        assertThat(shop.call("a b")).isNotEmpty();
    }

    @Test
    void aRefusalShowsTheChainOfCallsAndTheRemedy() {
        assertThatThrownBy(() -> Shop.serviceOf(Mistakes.InOverride.class)).hasMessageMatching("""
                        InOverride.call reaches the machine's randomness: java.lang.Math.random
                            at example.check.Mistakes.InOverride.Lucky.fee\\(Mistakes.java:\\d+\\)
                            at example.check.Mistakes.InOverride.Base.price\\(Mistakes.java:\\d+\\)
                            at example.check.Mistakes.InOverride.call\\(Mistakes.java:\\d+\\)
                          Use the agreed numbers: agreed.random\\(\\), or operation.random\\(\\).
                        .*@LocalEffectsOnly.
                        .*-Dquorate.vouchFor=NAME""");
    }

    static final class Stamping implements Shop {
        private final transient Clock clock;

        Stamping(Clock clock) {
            this.clock = clock;
        }

        @Override
        public String call(String text) {
            return text + clock.millis();
        }
    }

    @Test
    void aClassThatHasPassedIsCheckedAgainIfItHoldsOtherCode() {
        ObjectService.of(Shop.class, () -> new Stamping(Clock.fixed(Instant.EPOCH, ZoneOffset.UTC)));

        assertThatThrownBy(() -> ObjectService.of(Shop.class, () -> new Stamping(Clock.systemUTC())))
                .hasMessageContaining("the machine's clock");
    }

    static final class Charging implements Shop {
        private final transient LongSupplier fee;

        Charging(LongSupplier fee) {
            this.fee = fee;
        }

        @Override
        public String call(String text) {
            return text + fee.getAsLong();
        }
    }

    static final class Timing implements Shop {
        private final transient LongSupplier time;

        Timing(LongSupplier time) {
            this.time = time;
        }

        @Override
        public String call(String text) {
            return text + time.getAsLong();
        }
    }

    @Test
    void lambdasOfOneTypeAreToldApartByWhatTheyArePassedTo() {
        assertThatNoException().isThrownBy(() -> ObjectService.of(Shop.class, () -> new Charging(() -> 5)));
        assertThatThrownBy(() -> ObjectService.of(Shop.class, () -> new Timing(() -> System.nanoTime())))
                .hasMessageContaining("the machine's clock");
    }

    record Quote(Instant at) {
        Quote {
            at = at == null ? Instant.now() : at;
        }
    }

    @Test
    void aPredictionMayReadTheClockButItsConstructorMayNot() {
        assertThatNoException()
                .isThrownBy(() -> Shop.serviceOf(Correct.Decimals.class)
                        .predicting(Long.class, System::nanoTime, time -> time <= System.nanoTime()));
        assertThatThrownBy(() -> Shop.serviceOf(Correct.Decimals.class)
                        .predicting(Quote.class, () -> new Quote(null), _ -> true))
                .hasMessageContaining("Quote.<init> reaches the machine's clock");
    }

    @Test
    void aClassThatHasPassedIsCheckedAgainIfItHoldsAnotherZone() {
        ObjectService.of(Shop.class, () -> new Stamping(Clock.fixed(Instant.EPOCH, ZoneOffset.UTC)));

        assertThatThrownBy(() -> ObjectService.of(
                        Shop.class, () -> new Stamping(Clock.fixed(Instant.EPOCH, ZoneId.of("Asia/Kabul")))))
                .hasMessageContaining("time zone");
    }
}
