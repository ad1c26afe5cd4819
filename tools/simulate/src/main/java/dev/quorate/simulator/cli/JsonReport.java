package dev.quorate.simulator.cli;

import dev.quorate.simulator.SimulationResult;
import dev.quorate.simulator.observation.Violation;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** What a campaign showed, as one JSON object. */
final class JsonReport {
    private JsonReport() {}

    static String of(String protocol, Campaign campaign) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out =
                JsonFactory.builderWithJackson2Defaults().build().createGenerator(ObjectWriteContext.empty(), text)) {
            write(protocol, campaign, out);
        }
        return text.toString();
    }

    private static void write(String protocol, Campaign campaign, JsonGenerator out) {
        out.writeStartObject();
        out.writeStringProperty("protocol", protocol);
        out.writeNumberProperty("runs", campaign.runs());
        out.writeNumberProperty("events", campaign.events());
        out.writeNumberProperty("virtualSeconds", toMillisecond(campaign.virtualSeconds()));
        out.writeNumberProperty("realSeconds", toMillisecond(campaign.realSeconds()));
        out.writeNumberProperty("undecided", campaign.undecided());
        out.writeStringProperty("digest", campaign.digest().toHex());
        out.writeArrayPropertyStart("failures");
        for (SimulationResult failure : campaign.failures().values()) {
            write(failure, out);
        }
        out.writeEndArray();
        out.writeObjectPropertyStart("coverage");
        for (Map.Entry<String, Long> count : campaign.coverage().counts().entrySet()) {
            out.writeNumberProperty(count.getKey(), count.getValue());
        }
        out.writeEndObject();
        out.writeEndObject();
    }

    private static void write(SimulationResult failure, JsonGenerator out) {
        Violation violation = failure.violation().orElseThrow();
        out.writeStartObject();
        out.writeNumberProperty("seed", failure.seed().value());
        out.writeStringProperty("invariant", violation.invariant());
        out.writeStringProperty("explanation", violation.explanation());
        out.writeStringProperty("digest", failure.digest().toHex());
        out.writeStringProperty("replay", failure.replay());
        write("plan", failure.plan().words(), out);
        write("lastEvents", failure.lastEvents(), out);
        out.writeEndObject();
    }

    private static void write(String name, List<String> values, JsonGenerator out) {
        out.writeName(name);
        out.writeArray(values.toArray(String[]::new), 0, values.size());
    }

    private static BigDecimal toMillisecond(double seconds) {
        return BigDecimal.valueOf(seconds).setScale(3, RoundingMode.HALF_UP);
    }
}
