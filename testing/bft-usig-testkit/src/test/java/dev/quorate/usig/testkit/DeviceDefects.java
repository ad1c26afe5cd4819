package dev.quorate.usig.testkit;

import static java.util.Map.entry;

import dev.quorate.crypto.Digest;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigStateException;
import dev.quorate.usig.UsigStateException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The {@link Defects} that {@link CrashContract}, {@link DeviceContract} and {@link ProcessContract} have to notice. */
final class DeviceDefects {
    private DeviceDefects() {}

    static Map<String, Defect> all() {
        return Map.ofEntries(
                entry("anotherProcessIsRefusedWhileItIsOpen", locksOnlyThisProcess()),
                entry("eachProcessContinuesWhereAnotherStopped", cachesItsCounter()),
                entry("aPowerLossAfterACallLosesNothing", doesNotSync()),
                entry("aFailedUsigStaysFailedWhenItsDirectoryIsBack", goesOnAfterAFailedWrite()),
                entry("aKillAfterAnyStepLeavesNoGap", forgetsTheLastIdentifier()),
                entry("aPowerLossAfterAnyStepLeavesNoGap", jumpsAfterAPowerLoss()),
                entry("aSecondKillDuringRecoveryLeavesNoGap", jumpsAfterAFailedRecovery()),
                entry("aSecondPowerLossDuringRecoveryLeavesNoGap", jumpsAfterAFailedRecovery()),
                entry("eachCallMayComeFromAnotherThread", boundToItsThread()),
                entry("anInterruptLeavesNoGap", abandonsAnInterruptedCall()),
                entry("openingConfirmingAndClosingCostNoIdentifier", certifiesConfirmations()),
                entry("writesNeverFallAndStandStillWhileIdle", writesWhenAsked()),
                entry("theExpectedTimeIsStableAndNotNegative", changesItsExpectedTime()),
                entry("aDurableOrSlowUsigSaysThatItMayBlock", claimsNotToBlock()),
                entry("aMissingDeviceIsReportedAndGoesOnWhenItIsBack", takesMissingForDamaged()),
                entry("aFailedUsigStaysFailedWhenItsDeviceIsBack", reconnects()),
                entry("aClearedDeviceIsReportedAndNeverStartsOver", startsOverWhenCleared()));
    }

    /** Not a defect in a device that declares it. */
    static Defect needsANewEpochAfterAPowerLoss() {
        return new Defect() {
            @Override
            Usig open(UsigProvider sound, UsigContext context, Optional<KnownCounter> known) throws IOException {
                if (BrokenUsigProvider.device.lostPower) {
                    throw new UsigStateException(Reason.CORRUPT, "the counter has jumped");
                }
                return sound.open(context, known);
            }

            @Override
            UsigIdentity renew(UsigProvider sound, UsigContext context, long epoch) throws IOException {
                BrokenUsigProvider.device.lostPower = false;
                return sound.renew(context, epoch);
            }
        };
    }

    /** Closing any channel to a file releases the process's locks on it. */
    private static Defect locksOnlyThisProcess() {
        return new Defect() {
            @Override
            Usig open(UsigProvider sound, UsigContext context, Optional<KnownCounter> known) throws IOException {
                Usig usig = sound.open(context, known);
                for (Path file : PrivateFiles.list(context.directory())) {
                    Files.newByteChannel(file).close();
                }
                return usig;
            }
        };
    }

    private static Defect cachesItsCounter() {
        return new Defect() {
            private long cached;

            @Override
            Usig open(UsigProvider sound, UsigContext context, Optional<KnownCounter> known) throws IOException {
                return new ForwardingUsig(sound.open(context, known)) {
                    @Override
                    public long lastCounter() {
                        return cached;
                    }
                };
            }

            @Override
            UniqueIdentifier createUi(Usig sound, Digest message) throws IOException {
                cached++;
                return sound.createUi(message);
            }
        };
    }

    /** A power loss undoes the last write. */
    private static Defect doesNotSync() {
        return new Defect() {
            private Path state;
            private byte[] before;

            @Override
            Usig open(UsigProvider sound, UsigContext context, Optional<KnownCounter> known) throws IOException {
                state = context.directory().resolve("usig.state");
                if (BrokenUsigProvider.device.lostPower) {
                    Files.write(state, before);
                }
                return sound.open(context, known);
            }

            @Override
            UniqueIdentifier createUi(Usig sound, Digest message) throws IOException {
                before = Files.readAllBytes(state);
                return sound.createUi(message);
            }
        };
    }

    private static Defect goesOnAfterAFailedWrite() {
        return new Defect() {
            private Path directory;

            @Override
            Usig open(UsigProvider sound, UsigContext context, Optional<KnownCounter> known) throws IOException {
                directory = context.directory();
                return sound.open(context, known);
            }

            @Override
            UniqueIdentifier createUi(Usig sound, Digest message) throws IOException {
                if (Files.notExists(directory)) {
                    throw new IOException("the write has failed");
                }
                return sound.createUi(message);
            }
        };
    }

    /** Cannot reissue the identifier whose answer was lost. */
    private static Defect forgetsTheLastIdentifier() {
        return new Defect() {
            @Override
            Usig open(UsigProvider sound, UsigContext context, Optional<KnownCounter> known) throws IOException {
                Usig usig = sound.open(context, known);
                if (known.isPresent() && usig.lastCounter() > known.get().counter()) {
                    usig.confirm(usig.lastCounter());
                }
                return usig;
            }
        };
    }

    private static Defect jumpsAfterAPowerLoss() {
        return new Defect() {
            @Override
            Usig open(UsigProvider sound, UsigContext context, Optional<KnownCounter> known) throws IOException {
                Usig usig = sound.open(context, known);
                if (BrokenUsigProvider.device.lostPower) {
                    usig.createUi(Workbench.message(0));
                }
                return usig;
            }
        };
    }

    private static Defect jumpsAfterAFailedRecovery() {
        return new Defect() {
            private boolean recovering;

            @Override
            Usig open(UsigProvider sound, UsigContext context, Optional<KnownCounter> known) throws IOException {
                boolean failedBefore = recovering;
                recovering = true;
                Usig usig = sound.open(context, known);
                if (failedBefore) {
                    usig.createUi(Workbench.message(0));
                }
                recovering = false;
                return usig;
            }
        };
    }

    private static Defect boundToItsThread() {
        return new Defect() {
            private volatile Thread owner;

            @Override
            Usig open(UsigProvider sound, UsigContext context, Optional<KnownCounter> known) throws IOException {
                owner = Thread.currentThread();
                return sound.open(context, known);
            }

            @Override
            UniqueIdentifier createUi(Usig sound, Digest message) throws IOException {
                if (!owner.equals(Thread.currentThread())) {
                    throw new IOException("the session belongs to another thread");
                }
                return sound.createUi(message);
            }
        };
    }

    /** Stops waiting for the device, which still moves its counter, and accepts the next call. */
    private static Defect abandonsAnInterruptedCall() {
        return new Defect() {
            @Override
            UniqueIdentifier createUi(Usig sound, Digest message) throws IOException {
                boolean interrupted = Thread.interrupted();
                UniqueIdentifier ui = sound.createUi(message);
                if (interrupted) {
                    throw new IOException("interrupted");
                }
                return ui;
            }
        };
    }

    private static Defect certifiesConfirmations() {
        return new Defect() {
            @Override
            void confirm(Usig sound, long counter) throws IOException {
                sound.confirm(counter);
                if (counter > 0) {
                    sound.createUi(Workbench.message(0));
                }
            }
        };
    }

    private static Defect writesWhenAsked() {
        return new Defect() {
            private long writes;

            @Override
            OptionalLong writes(Usig sound) {
                return OptionalLong.of(writes++);
            }
        };
    }

    private static Defect changesItsExpectedTime() {
        return new Defect() {
            @Override
            Duration expectedUiTime(Usig sound) {
                return Duration.ofMillis(sound.lastCounter());
            }
        };
    }

    private static Defect claimsNotToBlock() {
        return new Defect() {
            @Override
            boolean mayBlock() {
                return false;
            }
        };
    }

    private static Defect takesMissingForDamaged() {
        return new Defect() {
            @Override
            Usig open(UsigProvider sound, UsigContext context, Optional<KnownCounter> known) throws IOException {
                try {
                    return sound.open(context, known);
                } catch (IOException e) {
                    throw new UsigStateException(Reason.CORRUPT, "the counter cannot be read");
                }
            }
        };
    }

    static Defect reconnects() {
        return new Defect() {
            @Override
            UniqueIdentifier createUi(Usig sound, Digest message) throws IOException {
                BrokenUsigProvider.device.failed.clear();
                return sound.createUi(message);
            }
        };
    }

    private static Defect startsOverWhenCleared() {
        return new Defect() {
            @Override
            Usig open(UsigProvider sound, UsigContext context, Optional<KnownCounter> known) throws IOException {
                if (BrokenUsigProvider.device.cleared) {
                    BrokenUsigProvider.device.cleared = false;
                    sound.renew(context, 1);
                }
                return sound.open(context, known);
            }
        };
    }
}
