package dev.quorate.usig.tpm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.usig.Usig;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An administrator clears the TPM, or disables a part of it. */
class ChangedTpmTest extends OnSwtpm {
    private static final Command HIERARCHY_CONTROL = new Command("HierarchyControl", 0x121, false);

    /** The other USIG's counter gets each parity, because a permit depends on it. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void anOpenUsigLeavesAloneTheOneThatTookOverItsHandles(int identifiers) throws IOException {
        provider.init(context("old"), 0);
        try (Usig old = open(context("old"))) {
            swtpm.clear();
            provider.init(context("new"), 0);
            for (int i = 0; i < identifiers; i++) {
                certify(context("new"));
            }

            Throwable refusal = catchThrowable(() -> old.createUi(MESSAGE));

            assertThat(certify(context("new"))).isEqualTo(identifiers + 1);
            assertThat(refusal).hasMessageContaining("does not have the key");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Spec.TPM_RH_OWNER, Spec.TPM_RH_ENDORSEMENT})
    void aDisabledHierarchyIsNotTakenForAClearedTpm(int hierarchy) throws IOException {
        provider.init(context("a"), 0);
        disable(hierarchy);

        assertThatThrownBy(() -> open(context("a"))).hasMessageContaining("hierarchy is disabled");
        assertThatThrownBy(() -> provider.renew(context("a"), 1)).hasMessageContaining("hierarchy is disabled");

        swtpm.reboot();
        assertThat(certify(context("a"))).isEqualTo(1);
    }

    @Test
    void aUsigIsNotForgottenWhileItsObjectsAreHidden() throws IOException {
        provider.init(context("a"), 0);
        disable(Spec.TPM_RH_OWNER);

        assertThatThrownBy(() -> provider.remove(context("a"))).hasMessageContaining("hierarchy is disabled");

        swtpm.reboot();
        provider.remove(context("a"));
        assertThat(objects()).isEmpty();
    }

    @Test
    void aRenewalOnAnotherTpmKeepsTheStateThatNamesTheKnownKey() throws IOException {
        provider.init(context("a"), 0);
        byte[] known = Files.readAllBytes(folder.resolve("a/tpm-state"));
        swtpm.clear();

        provider.renew(context("a"), 1);
        provider.renew(context("a"), 2);

        assertThat(folder.resolve("a/tpm-state.earlier")).hasBinaryContent(known);
    }

    private void disable(int hierarchy) throws IOException {
        try (Tpm tpm = wiring.tpm()) {
            tpm.run(
                    HIERARCHY_CONTROL,
                    List.of(hierarchy),
                    List.of(Tpm.Auth.PASSWORD),
                    new Out().u32(hierarchy).u8(0));
        }
    }
}
