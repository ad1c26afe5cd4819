/** What operators' commands are made of. A program that has them can build its own commands of the same parts. */
package dev.quorate.operator.cli;
