package dev.quorate.core.smr;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.message.Message;
import java.util.List;
import java.util.stream.Stream;

/** The effects of one step, to be looked at by kind. */
public record Step(List<Effect> effects) {
    public <E extends Effect> List<E> of(Class<E> type) {
        return only(type, effects.stream());
    }

    /** The messages of one type that go to one peer or to all, in their order. */
    public <M extends Message> List<M> sent(Class<M> type) {
        return only(type, effects.stream().flatMap(effect -> {
            if (effect instanceof Effect.Send send) {
                return Stream.of(send.message().message());
            }
            return effect instanceof Effect.Broadcast all
                    ? Stream.of(all.message().message())
                    : Stream.empty();
        }));
    }

    /** The peers that get a message of their own, once for each message. */
    public List<Integer> recipients() {
        return of(Effect.Send.class).stream().map(send -> send.to().value()).toList();
    }

    public <N extends Notice> List<N> notices(Class<N> type) {
        return only(type, of(Effect.Report.class).stream().map(Effect.Report::notice));
    }

    public List<RejectionReason> rejections() {
        return notices(Notice.Rejected.class).stream()
                .map(Notice.Rejected::reason)
                .toList();
    }

    private static <T> List<T> only(Class<T> type, Stream<?> all) {
        return all.filter(type::isInstance).map(type::cast).toList();
    }
}
