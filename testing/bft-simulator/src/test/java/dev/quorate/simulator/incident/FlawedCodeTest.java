package dev.quorate.simulator.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.workload.Application;
import dev.quorate.simulator.workload.SimService;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FlawedCodeTest {
    @Test
    void theReferenceFiresOnlyTheTimersThatAreNotRefused() throws Exception {
        List<String> calls = new ArrayList<>();
        ReplicatedService service = new ForwardingService(new SimService()) {
            @Override
            public Optional<TimerSource> timerSource() {
                return Optional.of(stub(TimerSource.class, (proxy, method, arguments) -> calls.add(method.getName())));
            }
        };
        Application application = stub(Application.class, (proxy, method, arguments) -> service);
        TimerSource timers = new FlawedCode(Incident.OF_APPLICATION, false, Optional.of(application))
                .reference((client, at) -> at.value() == 2)
                .timerSource()
                .orElseThrow();

        for (int at = 1; at <= 3; at++) {
            timers.fire(Operation.of(Incident.CULPRIT, new SequenceNumber(at), Bytes.EMPTY, CallRules.newest()));
        }

        assertThat(calls).containsExactly("fire", "onRefused", "fire");
    }

    private static <T> T stub(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
