package dev.quorate.objects;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** An interface as a user would write it. */
public interface Accounts {
    long deposit(String account, long cents);

    void withdraw(String account, long cents) throws OverdrawnException, UnknownAccountException;

    /** A ticket that nobody can guess. */
    long openVault();

    @ReadOnly
    Optional<Long> balance(String account);

    @ReadOnly
    Map<String, Long> all();

    @ReadOnly
    Optional<Instant> lastDeposit(String account);

    /** With more than there is. */
    final class OverdrawnException extends Exception {
        private static final long serialVersionUID = 1;
        private final long missing;

        public OverdrawnException(long missing) {
            super(missing + " cents are missing");
            this.missing = missing;
        }

        public long missing() {
            return missing;
        }
    }

    /** With a message only. */
    final class UnknownAccountException extends Exception {
        private static final long serialVersionUID = 1;

        public UnknownAccountException(String message) {
            super(message);
        }
    }
}
