/** The commands that make a new cluster, on one machine or from the cards of several parties. */
package dev.quorate.operator.found;
