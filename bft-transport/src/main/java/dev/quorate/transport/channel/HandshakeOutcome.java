package dev.quorate.transport.channel;

/** Learns how a handshake ends. Called on the channel's event loop. */
@FunctionalInterface
interface HandshakeOutcome {
    /** Both ends know each other. */
    void opened();

    /**
     * One of the ends refuses the other.
     *
     * @param why for people; free of anything that the peer chose
     */
    default void refused(String why) {}

    /** The replica that was dialled refuses this side. */
    default void turnedDown(Hello answer) {
        refused(answer.verdict().meaning());
    }
}
