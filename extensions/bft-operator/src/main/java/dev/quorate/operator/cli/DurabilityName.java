package dev.quorate.operator.cli;

import dev.quorate.core.storage.Durability;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A durability, by its name. */
public final class DurabilityName implements ITypeConverter<Durability> {
    public static final String DESCRIPTION =
            "What a replica's store survives: sync (default; a power failure), async (a"
                    + " process crash) or memory (nothing, so a restarted replica counts as faulty).";

    @Override
    public Durability convert(String name) {
        for (Durability each : Durability.values()) {
            if (nameOf(each).equalsIgnoreCase(name)) {
                return each;
            }
        }
        throw new TypeConversionException("unknown durability '" + name + "'; known: sync, async, memory");
    }

    public static String nameOf(Durability durability) {
        return durability.name().toLowerCase(Locale.ROOT);
    }
}
