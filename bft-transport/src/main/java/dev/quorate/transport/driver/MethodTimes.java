package dev.quorate.transport.driver;

import dev.quorate.core.NamedCall;
import dev.quorate.core.Operation;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.transport.thread.LogThrottle;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import jdk.jfr.Category;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Names each slow call in the log and to the flight recorder, and passes the times of all calls on. */
final class MethodTimes implements ServiceRunner.CallTimer {
    private static final Logger LOG = LoggerFactory.getLogger(MethodTimes.class);
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Loaded only if the Java runtime has the recorder. */
    @Name("dev.quorate.SlowCall")
    @Label("Slow Call")
    @Category("Quorate")
    @StackTrace(false)
    @SuppressWarnings("UnusedVariable") // The recorder reads the fields.
    private static final class SlowCall extends Event {
        private String method;
        private int client;
        private long position;

        @Timespan
        private long serviceTime;

        static void record(NamedCall call, long nanos) {
            SlowCall event = new SlowCall();
            event.method = call.method();
            event.client = call.client().value();
            event.position = call.position().value();
            event.serviceTime = nanos;
            event.commit();
        }
    }

    private final LogThrottle warnings = new LogThrottle();
    private final List<ObjLongConsumer<String>> listeners = new CopyOnWriteArrayList<>();

    void add(ObjLongConsumer<String> listener) {
        listeners.add(listener);
    }

    @Override
    public void onEnded(Operation operation, boolean isFastRead, String method, long nanos) {
        for (ObjLongConsumer<String> listener : listeners) {
            listener.accept(method, nanos);
        }
        if (nanos >= SLOW_NANOS) {
            NamedCall call = new NamedCall(operation.sequenceNumber(), operation.client(), method, isFastRead);
            warnings.log(note -> LOG.warn(
                    "Slow call: {} took {} ms{}{}",
                    call,
                    TimeUnit.NANOSECONDS.toMillis(nanos),
                    isFastRead ? "" : ", and all other calls waited",
                    note));
            if (ModuleLayer.boot().findModule("jdk.jfr").isPresent()) {
                SlowCall.record(call, nanos);
            }
        }
    }
}
