/**
 * The Toolbox of the epochs version, which kept its data in plain fields. It is here to restore that release's checkpoints, to replay
 * its logs with the same results, and to hand its data to a {@link dev.quorate.objects.tools.legacy.Successor}. The names of its
 * interfaces, fields and records are part of the stored format.
 */
package dev.quorate.objects.tools.legacy;
