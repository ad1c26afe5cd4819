/** Commands that look at and call a service of replicated objects. */
package dev.quorate.operator.data;
