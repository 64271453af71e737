-- Tenure's tables, format 1. All statements can be repeated.
CREATE SEQUENCE IF NOT EXISTS tenure_revision;

-- One row: whose history the revisions belong to. See PostgresBackend.
CREATE TABLE IF NOT EXISTS tenure_server (
  id     text NOT NULL,
  format integer NOT NULL
);
INSERT INTO tenure_server SELECT '', 1 WHERE NOT EXISTS (SELECT FROM tenure_server);

-- One row for each client that holds or waits. It has no further index, so that a heartbeat changes none.
CREATE TABLE IF NOT EXISTS tenure_session (
  id            bigint PRIMARY KEY,
  client        text NOT NULL,
  ttl_millis    bigint NOT NULL,
  history       text NOT NULL DEFAULT '',
  beats         bigint NOT NULL DEFAULT 0,
  silent_millis bigint NOT NULL DEFAULT 0,
  renewed       timestamptz NOT NULL DEFAULT clock_timestamp(),
  ended         boolean NOT NULL DEFAULT false
) WITH (fillfactor = 50);

-- One row for each holder and each waiter. It holds as long as its row exists.
CREATE TABLE IF NOT EXISTS tenure_entry (
  queue    text COLLATE "C" NOT NULL,
  revision bigint NOT NULL,
  id       text COLLATE "C" NOT NULL,
  kind     text COLLATE "C" NOT NULL,
  session  bigint NOT NULL REFERENCES tenure_session ON DELETE CASCADE,
  together integer NOT NULL,
  payload  bytea NOT NULL,
  PRIMARY KEY (queue, revision)
) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000);
CREATE INDEX IF NOT EXISTS tenure_entry_session ON tenure_entry (session);
-- Of an expression, so that only the check of a lease uses it, and no read of a queue.
CREATE INDEX IF NOT EXISTS tenure_entry_revision ON tenure_entry ((revision + 0));

-- Entries that were given up before the answer to their request: a late request is refused.
CREATE TABLE IF NOT EXISTS tenure_withdrawn (
  session bigint NOT NULL REFERENCES tenure_session ON DELETE CASCADE,
  queue   text COLLATE "C" NOT NULL,
  id      text COLLATE "C" NOT NULL,
  PRIMARY KEY (session, queue, id)
);

CREATE TABLE IF NOT EXISTS tenure_cell (
  key     text COLLATE "C" PRIMARY KEY,
  value   bytea NOT NULL,
  version bigint NOT NULL,
  session bigint REFERENCES tenure_session ON DELETE CASCADE
);
CREATE INDEX IF NOT EXISTS tenure_cell_session ON tenure_cell (session) WHERE session IS NOT NULL;
