/**
 * Ed25519 using the native code of the Amazon Corretto Crypto Provider, as a separate signature scheme.
 *
 * <p>API level: internal.
 */
package dev.quorate.crypto.corretto;
