/**
 * How a replica judges its own {@linkplain dev.quorate.core.ReplicaHealth health}. The protocols do not depend on it.
 */
package dev.quorate.core.health;
