package dev.quorate.transport.channel;

/** Signals that a frame is being skipped because it exceeds the {@link MemoryBudget}. */
record DroppedFrame(int length) {}
