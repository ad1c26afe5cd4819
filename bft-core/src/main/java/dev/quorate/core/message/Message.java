package dev.quorate.core.message;

/** A protocol message sent by a replica or a client. */
public sealed interface Message permits ClientMessage, ReplicaMessage {
    MessageType type();
}
