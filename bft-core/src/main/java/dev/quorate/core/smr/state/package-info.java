/**
 * The replicated state at one position: the sessions of clients, their results, and the service's state. It is cut into
 * parts that can be hashed, stored and sent.
 */
package dev.quorate.core.smr.state;
