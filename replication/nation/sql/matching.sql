-- What the last matching found. kind: move, departure, arrival, double, death, death_twice, lost, slip. A person of 0 is unknown.
-- body is the finding as JSON, except for a move. from_body and to_body are what each province's inbox gets.
CREATE TABLE IF NOT EXISTS tramxa_nation.finding (
  key text COLLATE "C" PRIMARY KEY, kind text NOT NULL,
  from_province smallint NOT NULL, from_station int NOT NULL, from_person bigint NOT NULL,
  to_province smallint NOT NULL, to_station int NOT NULL, to_person bigint NOT NULL,
  year int NOT NULL, evidence text NOT NULL, body text NOT NULL, from_body text NOT NULL, to_body text NOT NULL
);
CREATE INDEX IF NOT EXISTS finding_open ON tramxa_nation.finding (kind, key) WHERE kind NOT IN ('move', 'slip');

-- The totals of the last matching as JSON, and the error of a later one that failed. The table has one row.
CREATE TABLE IF NOT EXISTS tramxa_nation.matching (one boolean PRIMARY KEY CHECK (one), result text, failed_at timestamptz, error text);
INSERT INTO tramxa_nation.matching VALUES (true) ON CONFLICT DO NOTHING;
