/** Keeps requests until they are ordered, and decides whose request goes next. */
package dev.quorate.core.smr.policy.admission;
