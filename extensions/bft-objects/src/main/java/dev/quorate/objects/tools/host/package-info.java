/** What a Toolbox needs from its machine, so that a simulation can run it on virtual time. */
package dev.quorate.objects.tools.host;
