/** Has only tests: those of rules that span all modules. */
package dev.quorate.project;
