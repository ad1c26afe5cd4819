/** Signs with keys that a {@link dev.quorate.crypto.KeyCustodian} holds. */
package dev.quorate.crypto.custody;
