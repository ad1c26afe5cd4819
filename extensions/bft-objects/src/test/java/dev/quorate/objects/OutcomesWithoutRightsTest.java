package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.InvocationException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutcomesWithoutRightsTest {
    public interface Door {
        void open();

        void knock();
    }

    static final class GuardedDoor implements Door, Guarded {
        private final String admitted;

        GuardedDoor(String admitted) {
            this.admitted = admitted;
        }

        @Override
        public void open() {}

        @Override
        public void knock() {}

        @Override
        public boolean admits(ClientId client, String method) {
            return method.equals(admitted);
        }
    }

    private static InvocationException refusalOf(BftClient client, int key) {
        return catchThrowableOfType(
                InvocationException.class, ObjectClient.of(Door.class, new CallKey("key " + key).on(client))::open);
    }

    @ParameterizedTest
    @CsvSource({"4, nothing, true", "4, knock, false", "3, nothing, false"})
    void aClientThatMayCallNothingHasLittleRoom(int level, String admitted, boolean isFull) {
        ObjectService service = ObjectService.of(Door.class, () -> new GuardedDoor(admitted));
        BftClient client =
                LocalClient.of(service, new CallRules(level, CallRules.newest().limits()));

        for (int key = 0; key < 400; key++) {
            assertThat(refusalOf(client, key)).isNotNull();
        }

        assertThat(CallKey.isOverQuota(refusalOf(client, 400))).isEqualTo(isFull);
        assertThat(refusalOf(client, 0)).hasMessageContaining("may not call");
    }
}
