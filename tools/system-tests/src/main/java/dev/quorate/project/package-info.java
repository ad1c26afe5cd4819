/**
 * Has only tests: those of rules that span all modules.
 *
 * <p>API level: internal.
 */
package dev.quorate.project;
