/** Private, durable and bounded access to files, including those with keys. */
package dev.quorate.crypto.files;
