package dev.quorate.usig.tpm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.crypto.Bytes;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigStateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class InstallerTest extends OnSwtpm {
    private static final int OBJECTS = 1 + Layout.INDICES;

    @Test
    void foreignIndicesAndKeysStayUntouched() throws IOException {
        byte[] content = {4, 2};
        int foreign = Installer.FIRST_INDEX + 2;
        try (Tpm tpm = wiring.tpm()) {
            defineForeign(tpm, foreign, content.length);
            Commands.nvWrite(tpm, foreign, Tpm.Auth.PASSWORD, content);
            int key = Commands.createPrimary(tpm, Spec.TPM_RH_OWNER, SigningKey.template(content))
                    .handle();
            Commands.evictControl(tpm, key, Installer.FIRST_KEY);
        }
        Map<Integer, Bytes> before = objects();

        provider.init(context("a"), 0);
        assertThat(certify(context("a"))).isEqualTo(1);
        provider.renew(context("a"), 1);
        assertThat(provider.remove(context("a"))).hasSize(OBJECTS);

        assertThat(objects()).isEqualTo(before);
        try (Tpm tpm = wiring.tpm()) {
            assertThat(Commands.nvRead(tpm, foreign, content.length)).isEqualTo(content);
        }
        assertThat(provider.remove(context("a"))).isEmpty();
    }

    @Test
    void openUsigsShareATpmAndHaveDifferentKeys() throws IOException {
        UsigIdentity first = provider.init(context("a"), 0);
        UsigIdentity second = provider.init(context("b"), 1);
        wiring.actAsDevice();

        try (Usig a = open(context("a"));
                Usig b = open(context("b"))) {
            for (int counter = 1; counter <= 3; counter++) {
                assertThat(a.createUi(MESSAGE).counter()).isEqualTo(counter);
                assertThat(b.createUi(MESSAGE).counter()).isEqualTo(counter);
            }
            assertThatThrownBy(() -> provider.remove(context("a"))).hasMessageContaining("Stop it first");
        }
        assertThat(provider.mayFollow(context("a"), first, second)).isFalse();
    }

    @Test
    void aUsigThatTookOverTheHandlesOfAClearedOneIsNotRemovedInItsPlace() throws IOException {
        provider.init(context("old"), 0);
        Set<Integer> handles = objects().keySet();
        swtpm.clear();
        provider.init(context("new"), 0);
        assertThat(objects().keySet()).isEqualTo(handles);

        assertThat(provider.remove(context("old"))).singleElement().asString().contains("holds nothing");

        assertThat(certify(context("new"))).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void anInitialisationThatIsCutOffAnywhereIsRepeatedWithoutALeak() throws IOException {
        for (int steps = 0; ; steps++) {
            UsigContext context = context("usig-" + steps);
            wiring.cutOffAfter(steps);
            try {
                provider.init(context, 0);
                assertThat(steps).isGreaterThan(20);
                return;
            } catch (IOException e) {
                assertThat(e).hasMessage("cut off");
            }
            wiring.mend();
            provider.init(context, 0);
            assertThat(certify(context)).isEqualTo(1);
            assertThat(objects()).as("after %d steps", steps).hasSize(OBJECTS);
            provider.remove(context);
        }
    }

    @Test
    void aClearedTpmGetsANewKeyThatTheOthersDoNotAccept() throws IOException {
        UsigIdentity before = provider.renew(context("a"), 3);
        swtpm.clear();
        assertThatThrownBy(() -> open(context("a"))).hasMessageContainingAll("cleared", "new card");

        UsigIdentity now = provider.renew(context("a"), 4);

        assertThat(certify(context("a"))).isEqualTo(1);
        assertThat(provider.mayFollow(context("a"), before, now)).isFalse();
    }

    @Test
    void aLostIndexIsReplacedUnderTheSameKey() throws IOException {
        UsigIdentity before = provider.init(context("a"), 0);
        try (Tpm tpm = wiring.tpm()) {
            Commands.nvUndefineSpace(tpm, Installer.FIRST_INDEX + 1);
            defineForeign(tpm, Installer.FIRST_INDEX + 1, 1);
        }
        assertThatThrownBy(() -> open(context("a")))
                .isInstanceOfSatisfying(
                        UsigStateException.class,
                        e -> assertThat(e.needsNewEpoch()).isTrue());

        UsigIdentity now = provider.renew(context("a"), 1);

        assertThat(certify(context("a"))).isEqualTo(1);
        assertThat(provider.mayFollow(context("a"), before, now)).isTrue();
        assertThat(objects()).hasSize(OBJECTS + 1);
    }

    @Test
    void anotherModeNeedsANewUsig() throws IOException {
        UsigIdentity before = provider.init(context("a"), 0);
        UsigContext orderly = context("a", Mode.ORDERLY);
        assertThatThrownBy(() -> open(orderly)).hasMessageContaining("counter: \"durable\"");

        UsigIdentity now = provider.renew(orderly, 1);

        assertThat(certify(orderly)).isEqualTo(1);
        assertThat(provider.mayFollow(orderly, before, now)).isFalse();
        assertThat(objects()).hasSize(OBJECTS);
    }

    @Test
    void aDamagedStateIsRestoredFromAnOlderBackup() throws IOException {
        UsigIdentity first = provider.init(context("a"), 0);
        Path file = context("a").directory().resolve(State.FILE.name());
        byte[] backup = Files.readAllBytes(file);
        provider.renew(context("a"), 1);
        Files.write(file, new byte[200]);
        assertThatThrownBy(() -> provider.renew(context("a"), 2)).hasMessageContaining("Restore this file");

        Files.write(file, backup);

        assertThat(provider.mayFollow(context("a"), first, provider.renew(context("a"), 2)))
                .isTrue();
        assertThat(certify(context("a"))).isEqualTo(1);
    }

    @Test
    void aFullTpmIsLeftAsItWas() throws IOException {
        try (Tpm tpm = wiring.tpm()) {
            int index = Installer.FIRST_INDEX - 1;
            for (int size : new int[] {2048, 64}) {
                try {
                    while (true) {
                        defineForeign(tpm, index--, size);
                    }
                } catch (TpmException e) {
                    assertThat(e.code()).isEqualTo(TpmException.TPM_RC_NV_SPACE);
                }
            }
        }

        assertThatThrownBy(() -> provider.init(context("a"), 0)).hasMessageContainingAll("full", "kv usig remove");

        try (Tpm tpm = wiring.tpm()) {
            assertThat(Commands.nameAt(tpm, Installer.FIRST_KEY)).isEmpty();
            assertThat(Commands.nameAt(tpm, Installer.FIRST_INDEX)).isEmpty();
        }
    }
}
