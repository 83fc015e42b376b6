/**
 * Decodes the bytes of captured TCP connections into messages: HTTP/1, HTTP/2 with gRPC,
 * PostgreSQL, Redis, and the protocols that have a {@link
 * dev.faultline.harness.system.MessageDecoder}. The entry point is {@link
 * dev.faultline.harness.explain.wire.WireDecoder}.
 */
@NullMarked
package dev.faultline.harness.explain.wire;

import org.jspecify.annotations.NullMarked;
