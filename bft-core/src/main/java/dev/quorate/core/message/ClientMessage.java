package dev.quorate.core.message;

import dev.quorate.core.ClientId;

/** A message sent by a client. */
public sealed interface ClientMessage extends Message
        permits Request, Read, FetchProof, FetchBackup, FetchAnswer, Watch, Complaint, Inspect {
    ClientId client();
}
