/**
 * The bytes of arguments, results and states: by their declared types, and equal for equal values.
 *
 * <p>API level: internal.
 */
package dev.quorate.objects.codec;
