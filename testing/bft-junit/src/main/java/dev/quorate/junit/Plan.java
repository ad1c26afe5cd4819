package dev.quorate.junit;

import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

/** What a {@link TestClusterBuilder} has collected. */
record Plan(
        Supplier<? extends ReplicatedService> service,
        Choices choices,
        Optional<Versions> versions,
        int replicas,
        int clients,
        List<String> clientNames,
        int administrators,
        Optional<Path> folder,
        ObjIntConsumer<Replica.Builder> options,
        boolean startsReplicas) {}
