/** The server: who may call, how much it holds, and how long it waits. */
package dev.quorate.gateway.http;
