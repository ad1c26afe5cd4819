/** Ready-made replicated objects: {@link dev.quorate.objects.tools.Toolbox}. */
package dev.quorate.objects.tools;
