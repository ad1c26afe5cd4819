package dev.quorate.project.story;

import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Optional;

/** The story's service, as it is first deployed: the price of each article, in euros. */
class Prices extends MapService {
    private static final byte SET = 's';
    private static final byte LIST = 'l';
    private static final int PAGE = 10_000;

    /** The next version keeps cents. Its migration is not idempotent, so running it twice or never shows. */
    static final class InCents extends Prices {
        @Override
        public int newestServiceVersion() {
            return 1;
        }

        @Override
        long price(long article, Operation operation) {
            return operation.serviceVersion() == 0 ? super.price(article, operation) : 100 * article;
        }

        @Override
        protected void migrateToVersion(int version, StateMap state) {
            for (StateMap.Entry entry : state.withPrefix(Bytes.EMPTY)) {
                state.put(entry.key(), bytes(100 * entry.value().unsafeBuffer().getLong()));
            }
        }
    }

    /** Gives an article its price. */
    static byte[] set(long article) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(SET).putLong(article).array();
    }

    /** Lists a page of articles and their prices. */
    static byte[] list(long from) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(LIST).putLong(from).array();
    }

    /** An article costs as many euros as its number says. */
    long price(long article, Operation operation) {
        return article;
    }

    @Override
    protected byte[] execute(Operation operation, StateMap state) {
        ByteBuffer in = operation.asByteBuffer();
        boolean sets = in.get() == SET;
        long article = in.getLong();
        if (sets) {
            state.put(bytes(article), bytes(price(article, operation)));
            return new byte[0];
        }
        ByteBuffer page = ByteBuffer.allocate(PAGE * 2 * Long.BYTES);
        Iterator<StateMap.Entry> entries =
                state.range(bytes(article), Optional.empty()).iterator();
        while (entries.hasNext() && page.hasRemaining()) {
            StateMap.Entry entry = entries.next();
            page.put(entry.key().unsafeBuffer()).put(entry.value().unsafeBuffer());
        }
        return Arrays.copyOf(page.array(), page.position());
    }

    static Bytes bytes(long number) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }
}
