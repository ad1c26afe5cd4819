package dev.quorate.objects.call;

import java.util.List;
import java.util.random.RandomGenerator;

/** Draws random calls of a service's methods for simulations. */
public record SampleCalls(List<Signature> methods) {
    public byte[] valid(RandomGenerator random) {
        Signature method = anyMethod(random);
        return method.call(method.sample(random));
    }

    /** A call from a client of the first format, or with other types. */
    public byte[] altered(RandomGenerator random) {
        Signature method = anyMethod(random);
        return random.nextInt(4) == 0 ? method.firstFormat(method.sample(random)) : method.alteredCall(random);
    }

    private Signature anyMethod(RandomGenerator random) {
        return methods.get(random.nextInt(methods.size()));
    }
}
