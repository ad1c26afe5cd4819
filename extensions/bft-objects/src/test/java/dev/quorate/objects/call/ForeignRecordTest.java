package dev.quorate.objects.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Codecs;
import java.lang.reflect.Type;
import org.junit.jupiter.api.Test;

/** An unchecked cast can put another object in a record's place. All releases have to fail alike, because the failure is replicated. */
class ForeignRecordTest {
    record Point(int x) {}

    @Test
    void anObjectOfAnotherClassIsAnIllegalArgumentWithoutAReplicatedMessage() {
        Codec<Object> codec = Codecs.of((Type) Point.class);

        Throwable thrown = catchThrowable(() -> codec.encode("no point"));

        assertThat(thrown).isExactlyInstanceOf(IllegalArgumentException.class);
        assertThat(Messages.of(thrown)).isNull();
    }
}
