/** Ed25519 using the native code of the Amazon Corretto Crypto Provider, as a separate signature scheme. */
package dev.quorate.crypto.corretto;
