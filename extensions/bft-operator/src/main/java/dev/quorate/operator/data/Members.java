package dev.quorate.operator.data;

import dev.quorate.objects.table.Table;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.KnownService;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.json.JsonMethod;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Model.CommandSpec;

/** Finds a method or a collection by the name that a user has typed, with or without its interface. */
final class Members {
    private Members() {}

    static JsonMethod method(CommandSpec command, String name) {
        SortedMap<String, JsonMethod> all = new TreeMap<>();
        for (Class<?> type : KnownService.require(command).interfaces()) {
            JsonMethod.of(type, type).forEach(method -> all.put(type.getSimpleName() + "." + method.name(), method));
        }
        return find("method", name, all);
    }

    static Table<?, ?> collection(CommandSpec command, String name) {
        SortedMap<String, Table<?, ?>> all = new TreeMap<>();
        KnownService.require(command).tables().all().forEach(table -> all.put(table.toString(), table));
        return find("collection", name, all);
    }

    private static <T> T find(String kind, String name, SortedMap<String, T> all) {
        List<String> fitting =
                all.keySet().stream().filter(each -> Text.names(name, each)).toList();
        if (fitting.size() != 1) {
            throw CliException.mistake(
                    "'" + Text.escape(name) + "' names " + (fitting.isEmpty() ? "no " : "more than one ") + kind
                            + ": choose from " + String.join(", ", fitting.isEmpty() ? all.keySet() : fitting));
        }
        return all.get(fitting.getFirst());
    }
}
