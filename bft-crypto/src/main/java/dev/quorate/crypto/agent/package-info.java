/** External keys in an ssh-agent. */
package dev.quorate.crypto.agent;
