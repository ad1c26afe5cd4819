/**
 * Plain Java objects as replicated services: {@link dev.quorate.objects.ObjectService} and its clients.
 *
 * <p>API level: stable.
 */
package dev.quorate.objects;
