-- The rows of the simulation. Month 0 is December of the previous year, and month -1 is a book's opening list.
-- A blank code is 0.
CREATE TABLE place (book text, area text, kind text, new_commune text, new_kind text, changed_in int);
CREATE TABLE replaced (book text, month int);
CREATE TABLE resident (
	book text, month int, last_day date, id int, hamlet text, area int, household int, collective bool, head bool, male bool, born date,
	ethnicity int, schooling int, marital int, residence int, sons int, daughters int, method int, pregnant bool);
CREATE TABLE event (
	book text, month int, last_day date, id int, hamlet text, area int, household int, collective bool, head bool, male bool, born date,
	ethnicity int, schooling int, marital int, residence int, sons int, daughters int, method int, pregnant bool,
	kind text, day date, birth_order int, mother_born date, event_method int);

-- load

-- Each table below has a column for each field of its subject. NULL is unknown. A field that does
-- not apply is -1 or 'not-applicable'.
CREATE FUNCTION years(born date, day date) RETURNS int AS 'SELECT extract(year FROM age(day, born))::int' LANGUAGE sql IMMUTABLE;
CREATE FUNCTION yes_no(yes bool, recorded bool) RETURNS text AS $$SELECT CASE WHEN yes THEN 'yes' WHEN recorded THEN 'no' END$$ LANGUAGE sql IMMUTABLE;
CREATE INDEX ON event (id);
CREATE INDEX ON resident (id, month);

-- A new station knows what the lists say, and no earlier event.
ALTER TABLE resident ADD relisted bool DEFAULT false;
UPDATE resident r SET relisted = true FROM replaced WHERE replaced.book = r.book AND replaced.month <= r.month;

-- Nobody has said how many children a woman has if her marital status is blank, or if she arrived married and has had none with her.
UPDATE resident r SET sons = NULL, daughters = NULL
WHERE marital = 0 OR NOT relisted AND id IN (SELECT id FROM event WHERE kind = 'arrival' AND marital > 1 AND sons + daughters = 0)
	AND id NOT IN (SELECT id FROM event WHERE kind = 'married') -- the book follows a bride from her wedding
	AND NOT EXISTS (SELECT FROM resident earlier WHERE earlier.id = r.id AND earlier.month <= r.month AND earlier.sons + earlier.daughters > 0);

CREATE TABLE home AS
SELECT book, month, area, household, count(*)::int AS "household-size",
	count(*) FILTER (WHERE years(born, last_day) < 16)::int AS "young-members",
	count(*) FILTER (WHERE years(born, last_day) >= 60)::int AS "older-members"
FROM resident WHERE residence <> 5 GROUP BY 1, 2, 3, 4;

-- The first month in which each book has each kind of health data.
CREATE TABLE recorded AS
SELECT book, min(month) FILTER (WHERE kind = 'start') AS methods, min(month) FILTER (WHERE kind = 'pregnant') AS pregnancies,
	min(month) FILTER (WHERE kind = 'prenatal') AS prenatal, min(month) FILTER (WHERE kind = 'newborn') AS newborn,
	min(month) FILTER (WHERE kind = 'premarital') AS premarital, min(month) FILTER (WHERE kind = 'elder') AS elder
FROM (SELECT book, month, kind FROM event
	UNION SELECT book, month, 'start' FROM resident WHERE method > 0
	UNION SELECT book, month, 'pregnant' FROM resident WHERE pregnant) kinds
GROUP BY book;

CREATE TABLE persons AS
SELECT r.book, r.month, r.hamlet, r.area::text, r.residence = 5 AS visitor,
	CASE WHEN male THEN 'male' ELSE 'female' END AS sex,
	years(born, last_day) AS age,
	extract(year FROM born)::int AS "birth-year",
	nullif(ethnicity, 0)::text AS ethnicity,
	nullif(schooling, 0)::text AS schooling,
	CASE WHEN marital > 0 THEN marital::text WHEN years(born, last_day) < 18 THEN '1' END AS marital,
	nullif(residence, 0)::text AS residence,
	CASE WHEN male THEN -1 ELSE sons + daughters END AS children,
	CASE WHEN male THEN -1 ELSE sons END AS sons,
	CASE WHEN male THEN -1 ELSE daughters END AS daughters,
	CASE WHEN method > 0 THEN method::text WHEN male THEN 'not-applicable' WHEN methods <= r.month THEN 'none' END AS method,
	CASE WHEN male THEN 'not-applicable' ELSE yes_no(pregnant, pregnancies <= r.month) END AS pregnant,
	CASE WHEN male THEN 'not-applicable' ELSE yes_no('prenatal' = ANY (recent), prenatal <= r.month AND NOT relisted) END AS "prenatal-screening",
	yes_no('newborn' = ANY (ever), newborn <= r.month AND NOT relisted) AS "newborn-screening",
	yes_no('premarital' = ANY (ever), premarital <= r.month AND NOT relisted) AS "premarital-check",
	yes_no('elder' = ANY (ever), elder <= r.month AND NOT relisted) AS "elderly-check",
	yes_no(head, true) AS head,
	CASE WHEN collective THEN 'collective' ELSE 'family' END AS "household-type",
	coalesce("household-size", -1) AS "household-size", "young-members", "older-members"
FROM resident r LEFT JOIN home USING (book, month, area, household) LEFT JOIN recorded USING (book),
	LATERAL (SELECT array_agg(kind) AS ever, array_agg(kind) FILTER (WHERE e.month > r.month - 10) AS recent
		FROM event e WHERE e.id = r.id AND e.month <= r.month AND NOT relisted) checks;

CREATE TABLE households AS SELECT * FROM persons WHERE head = 'yes';

CREATE TABLE events AS
SELECT e.book, e.month, e.hamlet, e.area::text, false AS visitor,
	CASE kind WHEN 'married' THEN 'marriage' WHEN 'divorced' THEN 'divorce' WHEN 'pregnant' THEN 'pregnancy'
		WHEN 'start' THEN 'method-start' WHEN 'stop' THEN 'method-stop'
		ELSE CASE WHEN kind IN ('prenatal', 'newborn', 'premarital', 'elder') THEN 'screening' ELSE kind END END AS event,
	CASE WHEN e.male THEN 'male' ELSE 'female' END AS sex,
	years(e.born, day) AS age,
	extract(year FROM e.born)::int AS "birth-year",
	nullif(e.ethnicity, 0)::text AS ethnicity,
	nullif(e.schooling, 0)::text AS schooling,
	nullif(coalesce(r.marital, e.marital), 0)::text AS marital,
	nullif(e.residence, 0)::text AS residence,
	CASE WHEN kind = 'birth' THEN birth_order ELSE -1 END AS "birth-order",
	CASE WHEN kind = 'birth' THEN years(mother_born, day) ELSE -1 END AS "mother-age",
	CASE WHEN kind IN ('start', 'stop') THEN event_method::text ELSE 'not-applicable' END AS method,
	coalesce(array_position(ARRAY['prenatal', 'newborn', 'premarital', 'elder'], kind)::text, 'not-applicable') AS screening,
	e.last_day
FROM event e LEFT JOIN resident r USING (id, month) WHERE e.residence <> 5;

CREATE INDEX ON persons (month);
ANALYZE;
SET jit = off;
