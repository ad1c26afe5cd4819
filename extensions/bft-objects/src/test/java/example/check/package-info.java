/** Tests the check of a service's code. The check trusts Quorate's own packages, so these services live outside them. */
package example.check;
