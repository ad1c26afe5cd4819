package example.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ObjectSimulation;
import dev.quorate.objects.UnfitException;
import dev.quorate.simulator.Simulation;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whoever follows the advice of a refusal gets a service that is accepted and deterministic. */
class RemediesTest {
    static Stream<Class<? extends Shop>> refused() {
        return Shop.in(Remedies.class).filter(type -> type.isAnnotationPresent(Remedies.Advised.class));
    }

    private static Class<? extends Shop> mended(Class<?> refused) throws ClassNotFoundException {
        return Class.forName(refused.getName() + "Mended").asSubclass(Shop.class);
    }

    /** The advice on the environment ends with declaring the value. */
    private static ObjectService withSettings(Class<? extends Shop> type) {
        ObjectService service = Shop.serviceOf(type);
        return type == Remedies.SettingMended.class
                ? service.withSetting("vendor", System.getProperty("java.vendor"))
                : service;
    }

    @ParameterizedTest
    @MethodSource("refused")
    void theAdviceLeadsToAServiceThatRuns(Class<? extends Shop> type) throws Exception {
        assertThatThrownBy(() -> Shop.serviceOf(type))
                .isInstanceOf(UnfitException.class)
                .hasMessageContaining(type.getAnnotation(Remedies.Advised.class).value());

        ObjectService service = Shop.serviceOf(mended(type));

        assertThat(ObjectClient.of(Shop.class, LocalClient.of(service)).call("a"))
                .isNotNull();
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("refused")
    void thatServiceGivesTheSameResultsOnOtherMachines(Class<? extends Shop> type) throws Exception {
        Class<? extends Shop> mended = mended(type);
        Simulation simulation = ObjectSimulation.of(() -> withSettings(mended)).mild();

        simulation.requireHolds(1);

        assertThat(simulation.remarks()).isEmpty();
    }
}
