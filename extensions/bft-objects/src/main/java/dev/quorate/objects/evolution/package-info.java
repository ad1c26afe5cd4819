/** Annotations that tell a new version of a replicated object how it differs from earlier ones. */
package dev.quorate.objects.evolution;
