-- The nation's own tables, on the main server. No province has privileges in this schema.

-- The servers that hold provinces beside the main one. id is that of the worker's table tramxa_nation.database.
CREATE TABLE IF NOT EXISTS tramxa_nation.worker (id text PRIMARY KEY, location text NOT NULL, schema_hash text NOT NULL);

-- worker is NULL on the main server. Summaries of a province are accepted only if they are signed with its key.
CREATE TABLE IF NOT EXISTS tramxa_nation.province (
  code smallint PRIMARY KEY, worker text REFERENCES tramxa_nation.worker, key text, key_since timestamptz
);

-- The primary keys that were dropped from the tables of schema tramxa to allow foreign partitions. Local partitions keep them.
CREATE TABLE IF NOT EXISTS tramxa_nation.primary_key (parent text PRIMARY KEY, definition text NOT NULL);

-- Accounts, the audit log, open data and regions, as JSON documents.
CREATE TABLE IF NOT EXISTS tramxa_nation.document (name text COLLATE "C" PRIMARY KEY, version bigint NOT NULL, body bytea NOT NULL);
