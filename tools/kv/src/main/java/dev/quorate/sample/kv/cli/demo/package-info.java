/** {@code kv demo} and {@code kv play}, which show a cluster under faults. */
package dev.quorate.sample.kv.cli.demo;
