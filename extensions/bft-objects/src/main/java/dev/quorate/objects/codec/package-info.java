/** The bytes of arguments, results and states: by their declared types, and equal for equal values. */
package dev.quorate.objects.codec;
