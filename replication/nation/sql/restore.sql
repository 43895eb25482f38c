-- A backup is a pg_dump of the table document, which psql loads. It lacks later revocations, so these triggers do what a
-- hub's restore does: they suspend its accounts and open data, and record the restore. See package access.

-- A dump's script uses COPY, or turns row_security off before its INSERTs. The node does neither.
CREATE OR REPLACE FUNCTION tramxa_nation.restoring() RETURNS boolean LANGUAGE sql STABLE
RETURN pg_trigger_depth() = 0 AND (current_query() ~ '\mCOPY\M' OR current_setting('row_security') = 'off');

CREATE OR REPLACE FUNCTION tramxa_nation.restore_document() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
  collection text := split_part(NEW.name, '/', 1);
  change jsonb := '{"suspended": true}';
BEGIN
  IF EXISTS (SELECT FROM tramxa_nation.document WHERE name = NEW.name) THEN
    RETURN NULL; -- the stored document is newer, and a duplicate key would fail the whole COPY
  END IF;
  IF collection = 'staff-account' THEN -- a new stamp ends the sessions of a running node
    change := change || jsonb_build_object('stamp', extract(epoch FROM now())::bigint);
  END IF;
  IF collection IN ('staff-account', 'open-data') THEN
    NEW.body := convert_to((convert_from(NEW.body, 'UTF8')::jsonb || change)::text, 'UTF8');
  END IF;
  RETURN NEW;
END $$;

CREATE OR REPLACE FUNCTION tramxa_nation.record_restore() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF current_query() !~ '\mCOPY\M' AND EXISTS (SELECT FROM tramxa_nation.document WHERE name = 'restore/latest'
      AND version > extract(epoch FROM now()) - 600) THEN
    RETURN NULL; -- a dump of INSERTs has many statements
  END IF;
  INSERT INTO tramxa_nation.document SELECT name, extract(epoch FROM now()), convert_to(body::text, 'UTF8') FROM (VALUES
    ('restore/latest', jsonb_build_object('started', now())),
    ('staff-trail/' || to_char(now() AT TIME ZONE 'UTC', 'YYYYMMDD"T"HH24MISS.US"000-restore"'),
      jsonb_build_object('at', now(), 'who', '(console)', 'what', 'nation.restore'))) d (name, body)
  ON CONFLICT (name) DO UPDATE SET version = excluded.version, body = excluded.body;
  RETURN NULL;
END $$;

CREATE OR REPLACE TRIGGER restore_document BEFORE INSERT ON tramxa_nation.document
  FOR EACH ROW WHEN (tramxa_nation.restoring()) EXECUTE FUNCTION tramxa_nation.restore_document();
CREATE OR REPLACE TRIGGER record_restore AFTER INSERT ON tramxa_nation.document
  FOR EACH STATEMENT WHEN (tramxa_nation.restoring()) EXECUTE FUNCTION tramxa_nation.record_restore();
