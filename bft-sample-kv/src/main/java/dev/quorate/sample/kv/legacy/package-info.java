/**
 * How earlier releases kept the store's entries, and how these move to the map. A new service needs nothing like it.
 */
package dev.quorate.sample.kv.legacy;
