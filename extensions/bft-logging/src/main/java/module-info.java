/** A log on standard error that needs no configuration. */
open module dev.quorate.logging {
    requires dev.quorate.operator;
    requires ch.qos.logback.classic;
    requires ch.qos.logback.core;

    provides ch.qos.logback.classic.spi.Configurator with
            dev.quorate.logging.LogSetup;
}
