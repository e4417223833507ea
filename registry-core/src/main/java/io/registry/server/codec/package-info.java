/**
 * Encodings that several packages share: Protocol Buffers, SHA-256, and the shortening of untrusted text.
 */
@NullMarked
package io.registry.server.codec;

import org.jspecify.annotations.NullMarked;
