package dev.quorate.transport.channel;

/** Receives the outcome of a handshake. Called on the channel's event loop. */
@FunctionalInterface
interface HandshakeOutcome {
    /** Both ends are authenticated, and the connection is open. */
    void opened();

    /**
     * One of the ends refuses the other.
     *
     * @param why a human-readable reason, without peer-controlled text
     */
    default void refused(String why) {}

    /** The replica that was dialled refuses this side. */
    default void turnedDown(Hello answer) {
        refused(answer.verdict().meaning());
    }
}
