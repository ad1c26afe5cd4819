package dev.quorate.transport.channel;

import dev.quorate.core.RejectionReason;

/**
 * Why a connection ends.
 *
 * @param detail a human-readable explanation of bounded length, without peer-controlled text
 */
public record Refusal(RejectionReason reason, String detail) {}
