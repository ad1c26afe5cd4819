package dev.quorate.simulator.byzantine;

import dev.quorate.core.Protocol;
import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.wire.Verified;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** MinBFT: asks for the BEGIN of each view, and keeps sending those of its epoch to all replicas. */
final class ReplayBegins implements Behaviour {
    private static final int KEPT = 8;

    /** Sealed in its own name. */
    private final Map<View, Verified<MinBegin>> begins = new TreeMap<>();

    /** Of the epoch that the BEGINs belong to; null at first. */
    private Adversary current;

    @Override
    public List<Outgoing> received(Verified<? extends Message> message, Adversary adversary) {
        if (!adversary.equals(current)) {
            current = adversary;
            begins.clear();
        }
        if (message.message() instanceof MinBegin begin && begins.size() < KEPT) {
            begins.computeIfAbsent(
                    begin.beginning().view(),
                    view -> adversary.seal(new MinBegin(adversary.self(), begin.beginning(), begin.accepts())));
        }
        return List.of();
    }

    @Override
    public List<Outgoing> idle(Adversary adversary) {
        if (!adversary.equals(current) || adversary.config().protocol() != Protocol.MINBFT) {
            return List.of();
        }
        List<Verified<? extends Message>> all = new ArrayList<>(begins.values());
        List<Long> nothing = Collections.nCopies(adversary.config().n(), 0L);
        adversary
                .status()
                .filter(now -> !begins.containsKey(now.view()))
                .ifPresent(now -> all.add(adversary.seal(
                        new MinStatus(adversary.self(), now.view(), true, now.stable(), now.executed(), nothing))));
        return all.stream()
                .flatMap(message -> adversary.toOthers(message).stream())
                .toList();
    }
}
