package dev.quorate.simulator.node.service;

import dev.quorate.core.ReplicatedService;
import dev.quorate.core.timer.TimerSource;
import java.util.Map;
import java.util.Optional;

/** A service around another one, which has the versions and declarations of that one. */
abstract class ServiceWrapper implements ReplicatedService {
    final ReplicatedService service;

    ServiceWrapper(ReplicatedService service) {
        this.service = service;
    }

    @Override
    public int oldestServiceVersion() {
        return service.oldestServiceVersion();
    }

    @Override
    public int newestServiceVersion() {
        return service.newestServiceVersion();
    }

    @Override
    public void migrateToVersion(int version) throws Exception {
        service.migrateToVersion(version);
    }

    @Override
    public Map<String, String> declarations(int version) {
        return service.declarations(version);
    }

    @Override
    public Optional<TimerSource> timerSource() {
        return service.timerSource();
    }

    @Override
    public String toString() {
        return service.toString();
    }
}
