/**
 * Ed25519 by the native code of the Amazon Corretto Crypto Provider, as a signature scheme of its own.
 *
 * <p>API level: internal.
 */
package dev.quorate.crypto.corretto;
