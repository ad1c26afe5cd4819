/** Commands that set up, watch and change clusters, for any program. */
open module dev.quorate.operator {
    requires transitive dev.quorate.core;
    requires static dev.quorate.crypto.corretto;
    requires dev.quorate.monitor;
    requires dev.quorate.objects;
    requires java.management;
    requires tools.jackson.databind;
    requires transitive info.picocli;
    requires org.bouncycastle.provider;

    exports dev.quorate.operator;
    exports dev.quorate.operator.cli to
            dev.quorate.gateway,
            dev.quorate.logging;
    exports dev.quorate.operator.json to
            dev.quorate.gateway;
    exports dev.quorate.operator.inspect to
            dev.quorate.gateway;

    provides dev.quorate.objects.journal.store.ExportFormat with
            dev.quorate.operator.inspect.ReplayedExport;
}
