package dev.quorate.objects.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import org.junit.jupiter.api.Test;

class MessagesTest {
    @Test
    void aMessageThatIsCopiedFromAnExceptionOfTheJdkIsDropped() {
        Throwable overflow = catchThrowable(() -> Math.addExact(Long.MAX_VALUE, Long.MAX_VALUE));
        Throwable own = new IllegalStateException("closed");

        assertThat(Messages.of(new IllegalArgumentException(overflow.getMessage(), overflow)))
                .isNull();
        assertThat(Messages.of(new IllegalArgumentException("too large", overflow)))
                .isEqualTo("too large");
        assertThat(Messages.of(new IllegalArgumentException(own.getMessage(), own)))
                .isEqualTo("closed");
    }
}
