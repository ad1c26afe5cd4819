/** {@code kv bench}: its load, its measurements and its reports. */
package dev.quorate.sample.kv.cli.bench;
