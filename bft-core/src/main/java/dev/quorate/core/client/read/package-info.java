/** Fast and local reads, whose answers are not ordered. */
package dev.quorate.core.client.read;
