package dev.quorate.core;

import org.jspecify.annotations.Nullable;

/** Thrown if a configuration or key file is unusable. The message is written for the operator. */
public final class ConfigException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public ConfigException(String message) {
        super(message);
    }

    public ConfigException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
