/** Plain Java objects as replicated services, and ready-made ones. */
open module dev.quorate.objects {
    requires transitive dev.quorate.core;
    requires static dev.quorate.simulator;
    requires com.google.protobuf;
    requires jdk.unsupported;
    requires org.slf4j;

    exports dev.quorate.objects;
    exports dev.quorate.objects.evolution;
    exports dev.quorate.objects.journal;
    exports dev.quorate.objects.tools;

    // For the hooks in docs/reference/api.md.
    exports dev.quorate.objects.tools.host;
    exports dev.quorate.objects.call to
            dev.quorate.gateway,
            dev.quorate.operator;
    exports dev.quorate.objects.codec to
            dev.quorate.gateway,
            dev.quorate.operator;
    exports dev.quorate.objects.inspect to
            dev.quorate.gateway,
            dev.quorate.operator;
    exports dev.quorate.objects.journal.store to
            dev.quorate.operator;
    exports dev.quorate.objects.load to
            dev.quorate.operator;
    exports dev.quorate.objects.table to
            dev.quorate.operator;

    uses dev.quorate.objects.journal.store.ExportFormat;
}
