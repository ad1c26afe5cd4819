package dev.quorate.simulator.explore;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * How one round is disturbed.
 *
 * @param stream the ids of the plain lies that the liar adds to its stream
 * @param choices what each party gets
 */
record Move(List<Long> stream, List<Choice> choices) {
    /**
     * What one party gets in a round.
     *
     * @param lie the id of the plain lie without a UI that is offered to it
     * @param firstSender with which of the senders the delivery begins
     * @param count after how many messages it ends
     */
    record Choice(OptionalLong lie, int firstSender, int count, Optional<Input.Crash> crash) {
        static final Choice ALL = new Choice(OptionalLong.empty(), 0, Integer.MAX_VALUE, Optional.empty());

        Choice upTo(int messages) {
            return new Choice(lie, firstSender, messages, crash);
        }

        Choice crashing(Input.Crash how) {
            return new Choice(lie, firstSender, count, Optional.of(how));
        }

        /** The lie that it names. */
        Optional<Letter> lieAmong(List<Liar.Lie> lies) {
            return lies.stream()
                    .filter(one -> lie.equals(OptionalLong.of(one.id())))
                    .findFirst()
                    .map(Liar.Lie::letter);
        }

        /** @param inbox what is due, sender by sender */
        List<Input> inputs(Round round, List<List<Letter>> inbox) {
            List<Input> inputs = new ArrayList<>();
            crash.ifPresent(inputs::add);
            round.action.ifPresent(inputs::add);
            int left = count;
            for (int i = 0; i < inbox.size(); i++) {
                for (Letter letter : inbox.get((firstSender + i) % inbox.size())) {
                    if (left-- > 0) {
                        inputs.add(new Input.Deliver(letter));
                    }
                }
            }
            crash.ifPresent(any -> inputs.add(new Input.Restart()));
            return inputs;
        }
    }
}
