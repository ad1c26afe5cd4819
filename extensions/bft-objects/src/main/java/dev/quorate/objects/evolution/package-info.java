/** Annotations that tell a new version of a replicated object how it differs from earlier ones. */
@NullMarked
package dev.quorate.objects.evolution;

import org.jspecify.annotations.NullMarked;
