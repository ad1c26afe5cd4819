/**
 * The entries of stored collections: where they lie in the service's map, and how replicas and clients read them.
 */
package dev.quorate.objects.table;
