/**
 * Services, replicas, clients and the configuration of a cluster.
 *
 * <p>API level: stable.
 */
package dev.quorate.core;
