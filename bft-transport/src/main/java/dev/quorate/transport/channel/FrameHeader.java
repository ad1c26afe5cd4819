package dev.quorate.transport.channel;

/**
 * A frame's 4-byte, big-endian header. The highest bit marks a piece of a message, and the next bit marks the last
 * piece. The remaining bits hold the content's length in bytes.
 *
 * <p>All pieces of a message except the last have the maximum frame size. A channel has at most one unfinished message
 * at a time, but whole messages may appear between its pieces.
 */
final class FrameHeader {
    private static final int PIECE = 1 << 31;
    private static final int LAST = 1 << 30;

    private FrameHeader() {}

    /** The header of a message that fits one frame. */
    static int whole(int length) {
        return length;
    }

    static int piece(int length, boolean last) {
        return PIECE | (last ? LAST : 0) | length;
    }

    static boolean isPiece(int header) {
        return (header & PIECE) != 0;
    }

    /** Whether a piece completes its message. */
    static boolean isLast(int header) {
        return (header & LAST) != 0;
    }

    /** The content's length, which is never negative. An invalid header yields a length above every limit. */
    static int length(int header) {
        return isPiece(header) ? header & (LAST - 1) : header;
    }
}
