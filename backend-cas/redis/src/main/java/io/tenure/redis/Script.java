package io.tenure.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * The Lua scripts, which Redis runs atomically. A record is a string that begins with its {@link
 * RecordFormat header}.
 *
 * <p>The first line of each script declares that it may write, even if it only reads. Redis
 * therefore rejects the script on a replica, and on a primary that {@code min-replicas-to-write}
 * has stopped. Such servers could answer with stale data.
 *
 * <p>Every script first compares the server's identity with its first argument. Checking once per
 * connection would not be enough, because a connection can stay open while its server is demoted or
 * promoted, and a proxy can switch servers behind an open connection.
 */
enum Script {
  /** Returns the server's identity and time. The key only selects the node of a Redis Cluster. */
  IDENTIFY(
      "#!lua flags=allow-oom",
      """
      local time = redis.call('time')
      return {identity, time[1], time[2]}
      """),

  /**
   * Reads records. The argument for each key is the header (version tag) that the caller already
   * has, or an empty string. For each key, the script returns only the header if it is unchanged,
   * the whole record if it differs, or nil if the key does not exist.
   */
  READ(
      "#!lua flags=allow-oom",
      """
      local records = {}
      for i, key in ipairs(KEYS) do
        local known = ARGV[i + 1]
        if known ~= '' and header(key) == known then
          records[i] = known
        else
          records[i] = redis.call('get', key)
        end
      end
      return records
      """),

  /**
   * Replaces the first n keys if all keys have their expected headers. The arguments are n, the
   * expected header and the new record for each of these keys, the expected header for each further
   * key, and pairs of a channel and a message to publish. An empty header matches any record. If
   * there are further keys and all of them match, a conflict returns the first n records.
   *
   * <p>The script writes with a single MSET, which cannot fail halfway. It publishes with pcall, so
   * that a failed notification does not fail the swap.
   */
  SWAP(
      "#!lua",
      """
      local n = tonumber(ARGV[2])
      for i = n + 1, #KEYS do
        local found, expected = header(KEYS[i]), ARGV[n + i + 2]
        if found == '' or (expected ~= '' and found ~= expected) then return 0 end
      end
      local writes = {}
      for i = 1, n do
        if header(KEYS[i]) ~= ARGV[2 * i + 1] then
          if n == #KEYS then return 0 end
          local records = {}
          for j = 1, n do records[j] = redis.call('get', KEYS[j]) end
          return records
        end
        writes[2 * i - 1] = KEYS[i]
        writes[2 * i] = ARGV[2 * i + 2]
      end
      redis.call('mset', unpack(writes))
      for i = n + #KEYS + 3, #ARGV, 2 do
        redis.pcall('spublish', ARGV[i], ARGV[i + 1])
      end
      return 1
      """),

  /** Creates the records whose keys do not exist yet. The arguments are one record for each key. */
  CREATE(
      "#!lua",
      """
      for i, key in ipairs(KEYS) do
        redis.call('set', key, ARGV[i + 1], 'nx')
      end
      return 1
      """),

  /** Deletes one key if its record still has the header that is given as the argument. */
  DELETE(
      "#!lua flags=allow-oom",
      """
      if header(KEYS[1]) ~= ARGV[2] then return 0 end
      return redis.call('del', KEYS[1])
      """);

  /**
   * The start of every script, which fails if the server's identity is not the expected identity.
   * The identity consists of {@code run_id}, which changes with each restart, and {@code
   * master_replid2}, which changes with each promotion. {@code master_replid} is not used, because
   * it also changes when the first replica connects, although no write is lost then.
   */
  private static final String PROLOGUE =
      """
      local info = redis.call('info', 'server', 'replication')
      local function field(name)
        local _, last = string.find(info, name, 1, true)
        return string.sub(info, last + 1, last + 20)
      end
      local identity = field('run_id:') .. '-' .. field('master_replid2:')
      if ARGV[1] ~= '' and ARGV[1] ~= identity then
        return redis.error_reply('SERVERCHANGED ' .. identity)
      end
      local function header(key) return redis.call('getrange', key, 0, 16) end
      """;

  private final String source;
  private final String digest;

  Script(String declaration, String body) {
    source = declaration + "\n" + PROLOGUE + body;
    digest = sha1(source);
  }

  String source() {
    return source;
  }

  /** Returns the name under which the server caches the script. */
  String digest() {
    return digest;
  }

  private static String sha1(String text) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-1").digest(text.getBytes(UTF_8));
      return HexFormat.of().formatHex(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform must provide SHA-1", e);
    }
  }
}
