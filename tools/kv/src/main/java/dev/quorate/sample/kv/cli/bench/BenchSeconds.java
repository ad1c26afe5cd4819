package dev.quorate.sample.kv.cli.bench;

import dev.quorate.operator.cli.Progress;
import dev.quorate.sample.kv.load.LoadClock;
import dev.quorate.sample.kv.load.LoadLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Follows a load second by second, and says how it goes. */
final class BenchSeconds {
    private final LoadLoop loop;
    private final LoadClock clock;
    private final Duration warmup;
    private final Progress progress;

    /** How many requests had a result in each second from the start. */
    private final List<Long> answered = new ArrayList<>();

    private long before;

    BenchSeconds(LoadLoop loop, LoadClock clock, Duration warmup, Progress progress) {
        this.loop = loop;
        this.clock = clock;
        this.warmup = warmup;
        this.progress = progress;
    }

    /** Returns at that time since the start of the load. */
    void watchUntil(Duration time) throws InterruptedException {
        while (answered.size() < time.toSeconds()) {
            int second = answered.size() + 1;
            sleepUntil(TimeUnit.SECONDS.toNanos(second));
            long now = loop.answered();
            answered.add(now - before);
            progress.say(String.format(
                    "%3d s  %s  %d requests/s, %d failed",
                    second, second <= warmup.toSeconds() ? "warm-up  " : "measuring", now - before, loop.failed()));
            before = now;
        }
        sleepUntil(time.toNanos());
    }

    private void sleepUntil(long nanos) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(nanos - clock.nanos());
    }

    List<Long> answered() {
        return List.copyOf(answered);
    }
}
