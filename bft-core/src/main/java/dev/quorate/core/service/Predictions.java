package dev.quorate.core.service;

import dev.quorate.core.Operation;
import dev.quorate.core.PredictingService;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.wrapper.ServiceWrapper;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;

/** Asks a {@link PredictingService} to make and check predictions. Only for the service's thread. */
final class Predictions {
    private final Optional<PredictingService> service;
    private final MapRunner maps;
    private final FailureLog failures;

    Predictions(ReplicatedService service, MapRunner maps, FailureLog failures) {
        this.service = ServiceWrapper.find(service, PredictingService.class);
        this.maps = maps;
        this.failures = failures;
    }

    boolean areSupported() {
        return service.isPresent();
    }

    /** Returns an empty prediction if the service or its map fails. */
    Bytes predict(SequenceNumber at, List<Operation> batch, int maxBytes) {
        try {
            byte[] prediction = service.orElseThrow().predict(batch);
            if (prediction == null) {
                throw new NullPointerException("the service returned null");
            }
            if (prediction.length > maxBytes) {
                throw new IllegalStateException("a prediction of " + prediction.length
                        + " bytes exceeds the limit maxPredictionBytes, " + maxBytes);
            }
            return maps.hasFault() ? Bytes.EMPTY : Bytes.copyOf(prediction);
        } catch (Exception e) {
            failures.log("could not predict the batch at", at, e);
            return Bytes.EMPTY;
        }
    }

    /** Returns false if the service or its map fails. */
    boolean accepts(SequenceNumber at, List<Operation> batch, Bytes prediction) {
        try {
            return service.orElseThrow().accepts(batch, prediction.toArray()) && !maps.hasFault();
        } catch (Exception e) {
            failures.log("could not check the prediction for", at, e);
            return false;
        }
    }
}
