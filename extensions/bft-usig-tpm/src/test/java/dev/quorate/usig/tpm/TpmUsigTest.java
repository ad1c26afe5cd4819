package dev.quorate.usig.tpm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.crypto.Bytes;
import dev.quorate.testing.Patience;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigBudget;
import dev.quorate.usig.UsigContext;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TpmUsigTest extends OnSwtpm {
    private static final Command HIERARCHY_CHANGE_AUTH = new Command("HierarchyChangeAuth", 0x129, false);
    private static final Command DICTIONARY_ATTACK_PARAMETERS = new Command("DictionaryAttackParameters", 0x13A, false);
    private static final int TPM_RH_LOCKOUT = 0x4000000A;

    @Test
    void onlyAnIdentifierWritesToTheTpm() throws IOException {
        provider.init(context("a"), 0);
        wiring.takeSent();
        List<Integer> writing = List.of(Command.NV_WRITE.code(), Command.NV_INCREMENT.code());

        try (Usig usig = open(context("a"))) {
            assertThat(wiring.takeSent()).doesNotContainAnyElementsOf(writing);
            usig.createUi(MESSAGE);
            assertThat(wiring.takeSent()).hasSize(13).containsOnlyOnceElementsOf(writing);
            usig.confirm(1);
        }
        assertThat(wiring.takeSent()).isEmpty();
        try (Usig usig = open(context("a"))) {
            assertThat(usig.writes()).hasValue(2);
        }
    }

    @Test
    void anInspectionOnlyReadsTheTpmAndNoticesThatItIsGone() throws IOException {
        provider.init(context("a"), 0);
        try (Usig usig = open(context("a"))) {
            wiring.takeSent();
            usig.inspect();
            assertThat(wiring.takeSent()).containsExactly(Command.NV_READ.code());

            swtpm.close();

            assertThatThrownBy(usig::inspect).isInstanceOf(IOException.class);
        }
    }

    @Test
    @Tag("long")
    void aFullJournalRefusesAndSurvivesARestart() throws IOException {
        provider.init(context("a"), 0);
        try (Usig usig = open(context("a"))) {
            for (int i = 0; i < usig.maxUnconfirmed(); i++) {
                usig.createUi(MESSAGE);
            }
        }
        try (Usig usig = open(context("a"))) {
            assertThatThrownBy(() -> usig.createUi(MESSAGE)).isInstanceOf(IllegalStateException.class);
            assertThat(usig.certificatesAfter(0)).hasSize(usig.maxUnconfirmed());
            usig.confirm(usig.lastCounter());
            assertThat(usig.createUi(MESSAGE).counter()).isEqualTo(usig.maxUnconfirmed() + 1);
        }
        assertThat(Files.size(context("a").directory().resolve(UnconfirmedUis.FILE.name())))
                .isLessThan(300);
    }

    @Test
    void theBudgetOutlastsRestartsAndRejoinsAndFollowsTheSettings() throws IOException {
        UsigContext context =
                new UsigContext(folder.resolve("a"), Map.of("enduranceWrites", "10000", "burstUis", "40"));
        provider.init(context, 0);
        certify(context);
        provider.renew(context, 1);

        try (Usig usig = open(context)) {
            assertThat(usig.budget().orElseThrow().left()).isEqualTo(39);
            usig.reconfigure(new UsigContext(context.directory(), Map.of("burstUis", "100", "maxUisPerSecond", "2")));

            assertThat(usig.budget()).hasValue(new UsigBudget(99, 100, Settings.RESERVE));
            assertThat(usig.expectedUiTime()).hasMillis(500);
        }
        assertThat(provider.describe(context).get(0)).contains(swtpm.socket().toString());
    }

    @Test
    void withoutAReserveNothingIsWrittenToTheTpm() throws Exception {
        UsigContext context = new UsigContext(folder.resolve("a"), Map.of("enduranceWrites", "10000"));
        provider.init(context, 0);
        new Budget(Settings.of(context), -Settings.RESERVE, 0).write(context.directory(), System.currentTimeMillis());
        Usig usig = open(context);
        wiring.takeSent();
        FutureTask<UniqueIdentifier> ui = new FutureTask<>(() -> usig.createUi(MESSAGE));
        Thread caller = new Thread(ui);
        caller.start();

        Patience.eventually().until(() -> caller.getState() == Thread.State.TIMED_WAITING || ui.isDone());
        usig.close();

        assertThatThrownBy(ui::get).hasCauseInstanceOf(IOException.class);
        assertThat(wiring.takeSent()).isEmpty();
    }

    @Test
    void aTpmThatThrottlesIsWaitedForBeyondAllPatience() throws IOException {
        provider.init(context("a"), 0);
        provider = wiring.provider(Duration.ZERO);
        wiring.throttle(3);

        assertThat(certify(context("a"))).isEqualTo(1);
    }

    @Test
    void aUsigWhoseStateIsDeletedStopsBeforeItsCounterMoves() throws IOException {
        provider.init(context("a"), 0);
        try (Usig usig = open(context("a"))) {
            State.FILE.delete(context("a").directory());
            wiring.takeSent();

            assertThatThrownBy(usig::inspect).hasMessageContaining("was deleted");
            assertThatThrownBy(() -> usig.createUi(MESSAGE)).hasMessageContaining("was deleted");
            assertThat(wiring.takeSent()).isEmpty();
        }
    }

    @Test
    void theRateIsLimited() throws IOException {
        UsigContext context = new UsigContext(folder.resolve("a"), Map.of("maxUisPerSecond", "12.5"));
        provider.init(context, 0);
        try (Usig usig = open(context)) {
            assertThat(usig.expectedUiTime()).hasMillis(80);
            long start = System.nanoTime();
            for (int i = 0; i < 3; i++) {
                usig.createUi(MESSAGE);
            }
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(160));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anInterruptOrClosingEndsTheWaitForTheRate(boolean interrupts) throws Exception {
        UsigContext context = new UsigContext(folder.resolve("a"), Map.of("maxUisPerSecond", "0.001"));
        provider.init(context, 0);
        Usig usig = open(context);
        usig.createUi(MESSAGE);
        FutureTask<UniqueIdentifier> second = new FutureTask<>(() -> usig.createUi(MESSAGE));
        Thread caller = new Thread(second);
        caller.start();
        Patience.eventually().until(() -> caller.getState() == Thread.State.TIMED_WAITING);

        if (interrupts) {
            caller.interrupt();
        } else {
            usig.close();
        }

        assertThatThrownBy(second::get)
                .hasCauseInstanceOf(interrupts ? InterruptedIOException.class : IOException.class);
        usig.close();
        assertThat(certify(context)).isEqualTo(2);
    }

    @Test
    void onADeviceAnotherProgramsSessionIsReportedAndKept() throws IOException {
        provider.init(context("a"), 0);
        int foreign = leaveSession();
        wiring.actAsDevice();
        provider = wiring.provider(Duration.ofMillis(20));

        assertThatThrownBy(() -> certify(context("a")))
                .hasMessageContainingAll("other sessions", "fuser", "tpm2_flushcontext --saved-session");

        try (Tpm tpm = wiring.tpm()) {
            assertThat(tpm.handles(Spec.TPM_HT_LOADED_SESSION)).containsExactly(foreign);
            tpm.flushContext(foreign);
        }
        assertThat(certify(context("a"))).isEqualTo(2);
    }

    @Test
    void onASocketLeftoverSessionsAreFlushed() throws IOException {
        provider.init(context("a"), 0);
        for (int sessions = 1; sessions <= 3; sessions++) {
            for (int i = 0; i < sessions; i++) {
                leaveSession();
            }
            assertThat(certify(context("a"))).isEqualTo(sessions);
        }
    }

    /** Starts a session, and hangs up without flushing it. */
    private int leaveSession() throws IOException {
        try (Connection connection = ChannelConnection.open(swtpm.socket())) {
            return Commands.startAuthSession(new Tpm(swtpm.socket(), connection, Duration.ZERO), Spec.TPM_SE_HMAC);
        }
    }

    @Test
    void anOwnerPasswordStopsOnlyMakingAndRemoving() throws IOException {
        provider.init(context("a"), 0);
        setPassword(Spec.TPM_RH_OWNER);

        assertThat(certify(context("a"))).isEqualTo(1);
        provider.renew(context("a"), 1);
        assertThatThrownBy(() -> provider.init(context("b"), 0)).hasMessageContaining("tpm2_changeauth -c owner");
        assertThatThrownBy(() -> provider.remove(context("a"))).hasMessageContaining("tpm2_changeauth -c owner");
    }

    @Test
    void anEndorsementPasswordIsReportedBeforeTheCounterMoves() throws IOException {
        provider.init(context("a"), 0);
        Map<Integer, Bytes> before = objects();
        setPassword(Spec.TPM_RH_ENDORSEMENT);

        assertThatThrownBy(() -> open(context("a"))).hasMessageContaining("tpm2_changeauth -c endorsement");
        assertThatThrownBy(() -> provider.init(context("b"), 0)).hasMessageContaining("tpm2_changeauth -c endorsement");
        assertThat(objects()).isEqualTo(before);
    }

    private void setPassword(int hierarchy) throws IOException {
        try (Tpm tpm = wiring.tpm()) {
            tpm.run(HIERARCHY_CHANGE_AUTH, List.of(hierarchy), List.of(Tpm.Auth.PASSWORD), new Out().sized(new byte[] {1
                    }));
        }
    }

    @Test
    void aLockoutDoesNotStopAUsig() throws IOException {
        try (Tpm tpm = wiring.tpm()) {
            Out noTries = new Out().u32(0).u32(1000).u32(1000);
            tpm.run(DICTIONARY_ATTACK_PARAMETERS, List.of(TPM_RH_LOCKOUT), List.of(Tpm.Auth.PASSWORD), noTries);
            defineForeign(tpm, Installer.FIRST_INDEX, 1);
            assertThatThrownBy(() -> Commands.nvRead(tpm, Installer.FIRST_INDEX, 1))
                    .hasMessageContaining("tpm2_dictionarylockout");
        }

        provider.init(context("a"), 0);

        assertThat(certify(context("a"))).isEqualTo(1);
    }

    @Test
    void anOrderlyCounterSurvivesARebootButNotAPowerFailure() throws IOException {
        UsigContext context = context("a", Mode.ORDERLY);
        provider.init(context, 0);
        certify(context);
        swtpm.reboot();
        assertThat(certify(context)).isEqualTo(2);

        swtpm.powerCycle();

        assertThatThrownBy(() -> open(context)).hasMessageContainingAll("power failure", "new generation");
    }

    @Test
    void aMissingTpmIsNotRemembered() throws IOException {
        Path missing = folder.resolve("missing");
        TpmUsigProvider elsewhere = new TpmUsigProvider(
                new Tpms(ChannelConnection::open, Map.of(DeviceFile.VARIABLE, missing.toString()), Duration.ZERO));

        assertThatThrownBy(() -> elsewhere.init(context("a"), 0))
                .hasMessageContainingAll("there is no TPM at " + missing, DeviceFile.VARIABLE);

        provider.init(context("a"), 0);
        assertThat(context("a").directory().resolve(DeviceFile.NAME))
                .hasContent(swtpm.socket().toString());
    }
}
