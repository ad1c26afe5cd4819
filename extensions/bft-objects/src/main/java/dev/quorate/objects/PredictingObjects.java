package dev.quorate.objects;

import dev.quorate.core.Operation;
import dev.quorate.core.PredictingService;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Codecs;
import dev.quorate.objects.hosting.HostedObjects;
import dev.quorate.objects.hosting.ObjectCheck;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Objects that find a prediction with each call. */
final class PredictingObjects<P> extends ObjectService implements PredictingService {
    private final Codec<P> codec;
    private final Supplier<? extends P> predict;
    private final Predicate<? super P> accepts;

    PredictingObjects(
            HostedObjects objects, Class<P> type, Supplier<? extends P> predict, Predicate<? super P> accepts) {
        super(objects);
        this.codec = Codecs.of(type);
        ObjectCheck.requireValue(type);
        this.predict = predict;
        this.accepts = accepts;
    }

    @Override
    public byte[] predict(List<Operation> operations) {
        return codec.encode(predict.get());
    }

    @Override
    public boolean accepts(List<Operation> operations, byte[] prediction) {
        P predicted = codec.decode(prediction);
        return predicted != null && accepts.test(predicted);
    }
}
