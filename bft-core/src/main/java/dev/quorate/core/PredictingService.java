package dev.quorate.core;

import java.util.List;

/**
 * A service that needs external input which may differ between replicas, such as an exchange rate, a measurement or another
 * system's response. The primary proposes one value per batch, called the prediction, and the backups accept or reject it. Every
 * operation in the batch can read it from {@link Operation#prediction()}.
 *
 * <p>Both methods run on the service's thread and must not change the state. They see everything executed so far, which may
 * differ between replicas.
 */
public interface PredictingService extends ReplicatedService {
    /**
     * Returns the external input for a batch. Called on the primary. An exception, or more than {@code maxPredictionBytes},
     * counts as an empty prediction.
     *
     * @param operations the batch's operations, whose sequence number is still tentative
     */
    byte[] predict(List<Operation> operations) throws Exception;

    /**
     * Returns whether a prediction is acceptable. Called on the backups. A backup that rejects it withholds its vote and requests
     * a view change, so reject only implausible values, allowing for clock skew and network delay. An exception counts as a
     * rejection.
     */
    boolean accepts(List<Operation> operations, byte[] prediction) throws Exception;
}
