/**
 * The USIG {@code tpm}, whose key and counter are in a TPM 2.0. Even root on the replica's machine cannot give one counter to two
 * messages. With a virtual TPM, however, anyone who can restore a snapshot can.
 *
 * <p>{@link dev.quorate.usig.tpm.Layout} describes the objects in the TPM, {@link dev.quorate.usig.tpm.Certifier} creates
 * certificates, and {@link dev.quorate.usig.tpm.TpmVerifier} checks them. Commands, structures and constants have the names of
 * the TCG's TPM 2.0 Library specification, parts 2 and 3.
 */
package dev.quorate.usig.tpm;
