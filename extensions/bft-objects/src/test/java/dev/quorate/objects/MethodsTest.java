package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.core.InvocationException;
import dev.quorate.objects.call.Signature;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.ObjectFormat;
import dev.quorate.objects.evolution.KnownAs;
import dev.quorate.objects.tools.Toolbox;
import dev.quorate.objects.tools.ToolboxRules;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Calls that no client of this version makes. */
class MethodsTest {
    sealed interface Event {
        record Paid(long cents) implements Event {}
    }

    record Note(String text) {}

    record Filter(Optional<Long> from, Optional<Long> to, Optional<Long> least, Optional<Long> most) {}

    interface Journal {
        void add(Event event) throws IllegalStateException;

        void note(Note note);

        void search(List<Filter> filters);
    }

    static final class Quiet implements Journal {
        @Override
        public void add(Event event) {}

        @Override
        public void note(Note note) {}

        @Override
        public void search(List<Filter> filters) {}
    }

    private final LocalClient client = LocalClient.of(ObjectService.of(Journal.class, Quiet::new));

    private String refusal(byte[] operation) {
        Throwable failure = catchThrowable(client.invoke(operation)::join);
        assertThat(failure).isInstanceOf(CompletionException.class).hasCauseInstanceOf(InvocationException.class);
        return failure.getCause().getMessage();
    }

    /** A call whose only argument is null. */
    private static byte[] described(String description) {
        return Codec.bytesOf(out -> {
            out.writeFixed64NoTag(ObjectFormat.DESCRIBED);
            out.writeStringNoTag(description);
            out.writeBoolNoTag(false);
        });
    }

    /** Resolving a part takes reflection, so a client must not be able to ask for that again and again. */
    @Test
    void aDescriptionThatRepeatsAPartIsRefused() {
        String paid = String.join(" | ", Collections.nCopies(500, "Paid(cents int)"));

        assertThat(refusal(described("Journal.add(Event{" + paid + "})"))).contains("two types named Paid");
        assertThat(refusal(described("Journal.note(Note(text String, text long))")))
                .contains("text twice");
    }

    /** Each filter takes one byte, however many components it gets. */
    private static byte[] emptyFilters(int count) {
        return Codec.bytesOf(out -> {
            out.writeFixed64NoTag(ObjectFormat.DESCRIBED);
            out.writeStringNoTag("Journal.search(List<Filter()>)");
            out.writeBoolNoTag(true);
            out.writeBoolNoTag(false);
            out.writeUInt32NoTag(count);
            for (int i = 0; i < count; i++) {
                out.writeBoolNoTag(true);
            }
        });
    }

    @Test
    void defaultsDoNotInflateACallWithoutLimit() {
        assertThat(client.invoke(emptyFilters(50_000))).isCompleted();
        assertThat(refusal(emptyFilters(100_000))).contains("more than 250000 defaults");
    }

    @Test
    void aRefusalIsShort() {
        assertThat(refusal(described("Journal.note(" + "x".repeat(16_000) + ")")))
                .hasSizeLessThan(3_000);
        assertThat(refusal(described("Journal.note(" + "x".repeat(17_000) + ")")))
                .contains("longer than");
    }

    /** A replica that replays a log compares its results with those of the release that wrote it. */
    @Test
    void callsOfTheFirstFormatAreRefusedInItsWords() {
        byte[] call = Signature.of(Journal.class).get(0).firstFormat(new Object[] {new Event.Paid(1)});
        String method = "Journal.add(Event{Paid(cents long)}) throws IllegalStateException(message)";

        for (int length : new int[] {0, 3, 9}) {
            assertThat(refusal(new byte[length]))
                    .isEqualTo("The replicas have no such method. They have Journal, perhaps in another version than"
                            + " this client");
        }
        assertThat(refusal(Arrays.copyOf(call, call.length - 1))).isEqualTo("these are not the arguments of " + method);
        assertThat(refusal(Arrays.copyOf(call, call.length + 1)))
                .isEqualTo("the arguments of " + method + " are written in another way");
        assertThatThrownBy(LocalClient.of(Toolbox.service(
                                ToolboxRules.forExistingCluster().openToAll()))
                        .invoke(new byte[9])::join)
                .hasMessageContaining("They have Counters, Leases, Maps, perhaps");
    }

    enum Level {
        LOW,
        HIGH
    }

    interface Pump {
        void set(Level level);
    }

    static final class Later {
        @KnownAs("Level")
        enum Fewer {
            LOW
        }

        interface Pump {
            void set(Fewer level);
        }
    }

    @Test
    void theCheckFindsAConstantThatClientsMaySend() {
        ObjectService first = ObjectService.of(Pump.class, () -> level -> {});
        ObjectService later = ObjectService.of(Later.Pump.class, () -> level -> {});

        first.requireCompatibleWith(later.description());
        assertThatThrownBy(() -> later.requireCompatibleWith(first.description()))
                .hasMessageContaining("Pump.set: parameter 1: Level no longer has the constant HIGH");
    }
}
