/** The JSON of Java's types, and its schemas. */
package dev.quorate.operator.json;
