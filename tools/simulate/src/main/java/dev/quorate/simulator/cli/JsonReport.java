package dev.quorate.simulator.cli;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.quorate.simulator.SimulationResult;
import dev.quorate.simulator.observation.Violation;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;

/** What a campaign showed, as one JSON object. */
final class JsonReport {
    private JsonReport() {}

    static String of(String protocol, Campaign campaign) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = new JsonFactory().createGenerator(text)) {
            write(protocol, campaign, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private static void write(String protocol, Campaign campaign, JsonGenerator out) throws IOException {
        out.writeStartObject();
        out.writeStringField("protocol", protocol);
        out.writeNumberField("runs", campaign.runs());
        out.writeNumberField("events", campaign.events());
        out.writeNumberField("virtualSeconds", toMillisecond(campaign.virtualSeconds()));
        out.writeNumberField("realSeconds", toMillisecond(campaign.realSeconds()));
        out.writeNumberField("undecided", campaign.undecided());
        out.writeStringField("digest", campaign.digest().toHex());
        out.writeArrayFieldStart("failures");
        for (SimulationResult failure : campaign.failures().values()) {
            write(failure, out);
        }
        out.writeEndArray();
        out.writeObjectFieldStart("coverage");
        for (Map.Entry<String, Long> count : campaign.coverage().counts().entrySet()) {
            out.writeNumberField(count.getKey(), count.getValue());
        }
        out.writeEndObject();
        out.writeEndObject();
    }

    private static void write(SimulationResult failure, JsonGenerator out) throws IOException {
        Violation violation = failure.violation().orElseThrow();
        out.writeStartObject();
        out.writeNumberField("seed", failure.seed().value());
        out.writeStringField("invariant", violation.invariant());
        out.writeStringField("explanation", violation.explanation());
        out.writeStringField("digest", failure.digest().toHex());
        out.writeStringField("replay", failure.replay());
        write("plan", failure.plan().words(), out);
        write("lastEvents", failure.lastEvents(), out);
        out.writeEndObject();
    }

    private static void write(String name, List<String> values, JsonGenerator out) throws IOException {
        out.writeFieldName(name);
        out.writeArray(values.toArray(String[]::new), 0, values.size());
    }

    private static BigDecimal toMillisecond(double seconds) {
        return BigDecimal.valueOf(seconds).setScale(3, RoundingMode.HALF_UP);
    }
}
