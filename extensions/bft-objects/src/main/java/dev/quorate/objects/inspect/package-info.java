/**
 * Shows calls and states without the classes of their service.
 *
 * <p>API level: internal.
 */
package dev.quorate.objects.inspect;
