package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.quorate.core.ClusterAdmin;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated
class ClusterAdminTest {
    @Test
    void anEpochThatToleratesNoFaultIsAcceptedWithAWarning() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger(ClusterAdmin.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try (TestCluster cluster = TestCluster.of(Counter::new).open();
                ClusterAdmin admin = ClusterAdmin.connect(
                        cluster.config(),
                        Identity.load(cluster.folder().clientKey(0)),
                        cluster.folder().signers(cluster.config()))) {
            admin.change(ClusterChange.of(admin.cluster()).limit(Limit.PIPELINE_DEPTH, 4))
                    .get();
            assertThat(log.list).isEmpty();

            assertThat(admin.change(ClusterChange.of(admin.cluster()).removeReplica(new ReplicaId(3)))
                            .get()
                            .f())
                    .isZero();
            assertThat(log.list).singleElement().asString().contains("WARN", "f = 0");
        } finally {
            logger.detachAppender(log);
        }
    }
}
