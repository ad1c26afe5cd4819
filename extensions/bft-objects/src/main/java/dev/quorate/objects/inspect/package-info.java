/** Shows calls and states without the classes of their service. */
package dev.quorate.objects.inspect;
