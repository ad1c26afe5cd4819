package visits;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.HostNames;
import dev.quorate.core.Replica;
import dev.quorate.monitor.ReplicaMeters;
import dev.quorate.operator.OperatorCommand;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.DependsOn;

@SpringBootApplication
public class Application {
    public static void main(String[] args) {
        HostNames.cacheBriefly();
        if (args.length > 0 && args[0].equals("quorate")) {
            LoggingSystem.get(Application.class.getClassLoader()).setLogLevel("ROOT", LogLevel.WARN);
            String[] command = Arrays.copyOfRange(args, 1, args.length);
            System.exit(OperatorCommand.execute("quorate", VisitCounter::service, command));
        }
        SpringApplication.run(Application.class, args);
    }

    @Bean
    ClusterFolder folder(@Value("${quorate.folder}") String path) {
        return new ClusterFolder(Path.of(path));
    }

    @Bean
    Replica replica(ClusterFolder folder, @Value("${quorate.replica}") int number, MeterRegistry registry)
            throws IOException {
        ReplicaMeters meters = new ReplicaMeters(registry);
        Replica replica = folder.start(number, VisitCounter.service(), builder -> builder.listener(meters));
        meters.watch(replica);
        return replica;
    }

    @Bean
    @DependsOn("replica")
    BftClient client(ClusterFolder folder) throws IOException {
        return folder.connect(folder.ownClient(folder.config()));
    }
}
