/** Sends the rows of a {@link dev.quorate.objects.Loader} in batches, each exactly once. */
package dev.quorate.objects.load;
