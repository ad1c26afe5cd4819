/**
 * The command line of the sample: {@link dev.quorate.sample.kv.cli.Main} and one class for each of the store's commands.
 */
package dev.quorate.sample.kv.cli;
