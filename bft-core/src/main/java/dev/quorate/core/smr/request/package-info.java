/** Sends replies and large answers to clients. */
package dev.quorate.core.smr.request;
