/** The text forms of configurations, changes and cards, and the rules that they must meet. */
package dev.quorate.core.config;
