/**
 * The plain fields of a replicated object: {@link dev.quorate.objects.plain.StateFields} finds them, and {@link
 * dev.quorate.objects.plain.PlainState} tracks their values for rollbacks and snapshots.
 */
package dev.quorate.objects.plain;
