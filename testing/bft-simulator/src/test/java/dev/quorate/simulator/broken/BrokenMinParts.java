package dev.quorate.simulator.broken;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.minbft.MinBftParts;
import dev.quorate.core.minbft.StreamStarts;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.execution.EpochEnd;
import dev.quorate.core.smr.state.SessionTable;

/** Parts of MinBFT, each with one mistake that a person might make. */
public final class BrokenMinParts {
    private BrokenMinParts() {}

    /** Two certificate quorums need not share a replica. */
    public static final class SmallQuorum extends MinBftParts {
        @Override
        public QuorumSystem quorums(ClusterConfig config) {
            QuorumSystem right = super.quorums(config);
            return new QuorumSystem(right.n(), right.f(), right.certificate() - 1, right.weak());
        }
    }

    /** Nothing is certain before everybody has said it. */
    public static final class Unanimity extends MinBftParts {
        @Override
        public QuorumSystem quorums(ClusterConfig config) {
            QuorumSystem right = super.quorums(config);
            return new QuorumSystem(right.n(), right.f(), right.n(), right.weak());
        }
    }

    /** Executes what was executed before, once more. */
    public static final class ForgetfulSessions extends MinBftParts {
        @Override
        public SessionTable sessions(Limits limits) {
            return new BrokenParts.ForgetfulSessions().sessions(limits);
        }
    }

    /** A stream begins where whoever says most has it begin. */
    public static final class AnybodysWord extends MinBftParts {
        @Override
        public StreamStarts protocolState(ClusterConfig config) {
            return new StreamStarts(config, 1);
        }
    }

    // --- what a correct replica says

    /** A message that is missing is left out. */
    public static final class AcceptsGaps extends MinBftParts {
        @Override
        public boolean hasItsTurn(long counter, long next) {
            return true;
        }
    }

    /** A replica may go back to a view that it has left. */
    public static final class GoesBack extends MinBftParts {
        @Override
        public boolean leaves(View from, View to) {
            return true;
        }
    }

    /** What a replica votes for in a view that it has left, or not reached, counts. */
    public static final class VotesInAnyView extends MinBftParts {
        @Override
        public boolean countsIn(View in, View view) {
            return true;
        }
    }

    /** A primary may propose for positions in any order. */
    public static final class AnyOrder extends MinBftParts {
        @Override
        public boolean isInOrder(MinPrepare prepare, boolean continuesOrder) {
            return true;
        }
    }

    /** A primary need not propose what its view begins with. */
    public static final class AnyBeginning extends MinBftParts {
        @Override
        public boolean mayStand(MinPrepare prepare, boolean allowed) {
            return true;
        }
    }

    // --- new views

    /** A view rests on the word of so few that none of them need know what was committed. */
    public static final class FewLeft extends MinBftParts {
        @Override
        public int viewChangeQuorum(QuorumSystem quorums) {
            return quorums.certificate() - 1;
        }
    }

    /** A view begins with what one replica has found. */
    public static final class OneAccepts extends MinBftParts {
        @Override
        public int acceptQuorum(QuorumSystem quorums) {
            return 1;
        }
    }

    /** Of the candidates for a position, that of the lowest view counts. */
    public static final class LowestViewWins extends MinBftParts {
        @Override
        public boolean goesBefore(MinPrepare one, long counter, MinPrepare other, long otherCounter) {
            int byView = one.view().compareTo(other.view());
            return byView < 0 || (byView == 0 && counter <= otherCounter);
        }
    }

    /** Of the candidates of one view for a position, the last one counts. */
    public static final class LastCounterWins extends MinBftParts {
        @Override
        public boolean goesBefore(MinPrepare one, long counter, MinPrepare other, long otherCounter) {
            int byView = one.view().compareTo(other.view());
            return byView > 0 || (byView == 0 && counter >= otherCounter);
        }
    }

    /** A new primary rests on what it cannot propose. */
    public static final class NamesWithoutBatches extends MinBftParts {
        @Override
        public boolean mayName(boolean canPropose) {
            return true;
        }
    }

    // --- checkpoints

    /** Checkpoints of different states count together. */
    public static final class AnyRoot extends MinBftParts {
        @Override
        public boolean agree(Checkpoint one, Checkpoint other) {
            return true;
        }
    }

    /** A replica names the end of what it has handled, whatever that concerns. */
    public static final class NothingConcerns extends MinBftParts {
        @Override
        public boolean concerns(SequenceNumber vote, SequenceNumber stable) {
            return false;
        }
    }

    /** As {@link BrokenParts.NoEnd}. */
    public static final class NoEnd extends MinBftParts {
        @Override
        public EpochEnd epochEnd(ClusterConfig config, Window window) {
            return new BrokenParts.NoEnd().epochEnd(config, window);
        }
    }

    /** As {@link BrokenParts.NewSessions}. */
    public static final class NewSessions extends MinBftParts {
        @Override
        public SessionTable sessions(Limits limits) {
            return new BrokenParts.NewSessions().sessions(limits);
        }
    }
}
