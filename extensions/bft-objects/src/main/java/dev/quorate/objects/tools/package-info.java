/**
 * Ready-made replicated objects: {@link dev.quorate.objects.tools.Toolbox}.
 *
 * <p>API level: stable.
 */
package dev.quorate.objects.tools;
