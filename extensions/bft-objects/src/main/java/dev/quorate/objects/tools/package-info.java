/** Ready-made replicated objects: {@link dev.quorate.objects.tools.Toolbox}. */
@NullMarked
package dev.quorate.objects.tools;

import org.jspecify.annotations.NullMarked;
