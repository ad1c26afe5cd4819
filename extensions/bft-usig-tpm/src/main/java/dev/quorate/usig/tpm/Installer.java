package dev.quorate.usig.tpm;

import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Makes and deletes a USIG's objects. It knows its own by their names, and changes no others. */
final class Installer {
    // Both are in the ranges that the TCG's registry of handles leaves to the owner.
    static final int FIRST_KEY = 0x81005100;
    static final int FIRST_INDEX = 0x01805100;

    private static final int PLACES = 256;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Tpm tpm;
    private final Path directory;

    Installer(Tpm tpm, Path directory) {
        this.tpm = tpm;
        this.directory = directory;
    }

    /** Begins a generation. Keeps the key if the TPM still has it and the mode is the same, so that the others accept it. */
    State begin(Optional<State> before, Mode mode, long epoch) throws IOException {
        if (before.isPresent() && before.get().layout().mode() == mode && hasKey(before.get())) {
            return hasIndices(before.get().layout()) ? start(before.get(), epoch) : replaceIndices(before.get(), epoch);
        }
        Commands.Primary primary = Commands.createPrimary(tpm, Spec.TPM_RH_OWNER, SigningKey.template(unique()));
        SigningKey key = SigningKey.of(primary.publicArea());
        if (before.isPresent()) {
            if (before.get().isReady() && !hasKey(before.get())) {
                before.get().setAside(directory); // This may be the wrong TPM, and the right one still has that key.
            }
            delete(before.get());
        }
        State planned = plan(new Layout(key, mode, free(FIRST_INDEX, Layout.INDICES)), free(FIRST_KEY, 1), epoch);
        try {
            Commands.evictControl(tpm, primary.handle(), planned.keyHandle());
            tpm.flushContext(primary.handle());
            define(planned.layout());
            return start(planned, epoch);
        } catch (IOException e) {
            undo(planned, e);
            throw e;
        }
    }

    /** Without it, all USIGs of a TPM would have the same key. */
    private static byte[] unique() {
        byte[] unique = new byte[SigningKey.NUMBER_BYTES];
        RANDOM.nextBytes(unique);
        return unique;
    }

    private State replaceIndices(State before, long epoch) throws IOException {
        deleteIndices(before.layout());
        Layout layout = new Layout(before.layout().key(), before.layout().mode(), free(FIRST_INDEX, Layout.INDICES));
        State planned = plan(layout, before.keyHandle(), epoch);
        define(layout);
        return start(planned, epoch);
    }

    private State plan(Layout layout, int keyHandle, long epoch) throws IOException {
        State planned = new State(new TpmIdentity(epoch, layout, 0), keyHandle, 0, false);
        planned.write(directory);
        return planned;
    }

    private void define(Layout layout) throws IOException {
        for (int index : layout.indices()) {
            Commands.nvDefineSpace(tpm, layout.definition(index));
        }
    }

    /** A new counter can be read only after an increment. For an old one, the increment gives the generation a base of its own. */
    private State start(State state, long epoch) throws IOException {
        Layout layout = state.layout();
        new Certifier(state.identity(), state.keyHandle()).rehearse(tpm);
        Commands.nvIncrement(tpm, layout.counter());
        long base = Commands.nvReadCounter(tpm, layout.counter());
        TpmIdentity identity = new TpmIdentity(epoch, layout, base);
        State started = new State(identity, state.keyHandle(), state.isReady() ? state.firstValue() : base, true);
        started.write(directory);
        UnconfirmedUis.FILE.delete(directory);
        return started;
    }

    /** The caller may discard the directory after a failure. If this fails too, the next attempt finds the objects. */
    private void undo(State planned, IOException failure) {
        try {
            delete(planned);
            State.FILE.delete(directory);
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    /** The first of {@code count} consecutive unused handles. */
    private int free(int first, int count) throws IOException {
        int found = 0;
        for (int handle = first; handle < first + PLACES * count; handle++) {
            found = Commands.nameAt(tpm, handle).isEmpty() ? found + 1 : 0;
            if (found == count) {
                return handle - count + 1;
            }
        }
        throw new IOException(
                "the TPM at %s has no free handle from 0x%08x on. Delete an unused USIG with 'kv usig remove'"
                        .formatted(tpm.device(), first));
    }

    boolean hasKey(State state) throws IOException {
        return Commands.nameAt(tpm, state.keyHandle())
                .equals(Optional.of(Bytes.wrap(state.layout().key().name())));
    }

    boolean hasIndices(Layout layout) throws IOException {
        return ownIndices(layout).equals(layout.indices());
    }

    boolean hasIndex(Layout layout, int index) throws IOException {
        return Commands.nameAt(tpm, index)
                .filter(name -> layout.isNameOf(index, name))
                .isPresent();
    }

    private List<Integer> ownIndices(Layout layout) throws IOException {
        List<Integer> own = new ArrayList<>();
        for (int index : layout.indices()) {
            if (hasIndex(layout, index)) {
                own.add(index);
            }
        }
        return own;
    }

    /** Deletes those of the USIG's objects that the TPM has. Returns a line for people about each. */
    List<String> delete(State state) throws IOException {
        List<String> lines = deleteIndices(state.layout());
        if (hasKey(state)) {
            Commands.evictControl(tpm, state.keyHandle(), state.keyHandle());
            lines.add(deleted("key", state.keyHandle()));
        }
        return lines;
    }

    private List<String> deleteIndices(Layout layout) throws IOException {
        List<String> lines = new ArrayList<>();
        for (int index : ownIndices(layout)) {
            Commands.nvUndefineSpace(tpm, index);
            lines.add(deleted("NV index", index));
        }
        return lines;
    }

    private String deleted(String what, int handle) {
        return "Deleted the %s 0x%08x from the TPM at %s.".formatted(what, handle, tpm.device());
    }
}
