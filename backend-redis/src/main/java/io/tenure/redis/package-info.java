/**
 * Locks and elections in Redis or Valkey. Start with {@link io.tenure.redis.RedisBackend}.
 *
 * <p>The compare-and-swap backend implements the protocol, and this package is its driver. {@code
 * RedisDriver} runs one {@code Script} for each call. {@code Primary} keeps the connections, which
 * {@code PrimaryFinder} opens with a {@code Handshake}, and makes sure that all scripts run on the
 * server with the same {@code Identity}, and behind Sentinels only with a {@code Confirmation}.
 * {@code Handovers} asks a replaced primary whether it has lost anything. {@code Subscription}
 * receives the notifications that wake waiters.
 */
@NullMarked
package io.tenure.redis;

import org.jspecify.annotations.NullMarked;
