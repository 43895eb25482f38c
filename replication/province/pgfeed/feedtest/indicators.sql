-- Every indicator of the dashboard from the tables of the feed. $1 province, $2 commune or '', $3 first month, $4 last month.
WITH book AS (
  SELECT province, station, coalesce(counts_from, '-infinity') AS since, coalesce(counts_to, 'infinity') AS until
  FROM tramxa.station WHERE province = $1 AND $2 IN ('', unit)
), calendar AS ( -- from the month before the first; share is a month's part of its year
  SELECT m::date AS month, (m + interval '1 month -1 day')::date AS last_day,
    CASE WHEN m < $3::date THEN 0 ELSE extract(day FROM m + interval '1 month -1 day')
      / extract(doy FROM date_trunc('year', m) + interval '1 year -1 day') END::float8 AS share
  FROM generate_series($3::date - interval '1 month', $4::date::timestamp, '1 month') m
), ends AS ( -- who is there at a month's end stands for half of that month and half of the next
  SELECT month, last_day, (share + coalesce(lead(share) OVER (ORDER BY month), 0)) / 2 AS weight FROM calendar
), alike AS (
  SELECT p.sex, p.born, greatest(s.came_month, b.since) AS came, coalesce(s.went_month, 'infinity') AS went, b.until, count(*) AS n
  FROM book b JOIN tramxa.stay s USING (province, station)
  JOIN tramxa.person p ON (p.province, p.station, p.id) = (s.province, s.station, s.person)
  GROUP BY 1, 2, 3, 4, 5
), pyramid AS (
  SELECT sex, CASE WHEN born <= last_day THEN date_part('year', age(last_day::timestamp, born::timestamp))::int END AS age,
    sum(n * weight) AS years, sum(n) FILTER (WHERE month = $4) AS n
  FROM alike JOIN ends ON came <= month AND month < went AND month <= until GROUP BY 1, 2
), stock AS (
  SELECT sum(n) AS persons, sum(years) AS years, sum(n) FILTER (WHERE sex = 1) AS men, sum(n) FILTER (WHERE sex = 2) AS women,
    sum(n) FILTER (WHERE age < 15) AS children, sum(n) FILTER (WHERE age >= 60) AS elderly, sum(n) FILTER (WHERE age >= 0) AS of_known_age,
    sum(n) FILTER (WHERE age BETWEEN 15 AND 64) AS working, sum(n) FILTER (WHERE age NOT BETWEEN 15 AND 64) AS dependent,
    (SELECT count(*) FROM calendar WHERE month >= $3 AND month >= (SELECT min(came) FROM alike)) AS months
  FROM pyramid
), happened AS (
  SELECT e.kind, e.birth_order, p.sex, date_part('year', age(e.day_latest, p.born)) AS at_most,
    date_part('year', age(e.day, m.born))::int AS mother_age, date_part('year', age(e.day_latest, m.born)) AS mother_at_most
  FROM book b JOIN tramxa.event e USING (province, station)
  JOIN tramxa.person p ON (p.province, p.station, p.id) = (e.province, e.station, e.person)
  LEFT JOIN tramxa.person m ON (m.province, m.station, m.id) = (e.province, e.station, e.mother)
  WHERE e.month BETWEEN $3 AND $4 AND e.month BETWEEN b.since AND b.until
), flow AS (
  SELECT count(*) FILTER (WHERE kind = 'birth') AS births, count(*) FILTER (WHERE kind = 'death') AS deaths,
    count(*) FILTER (WHERE kind = 'birth' AND sex = 1) AS boys, count(*) FILTER (WHERE kind = 'birth' AND sex = 2) AS girls,
    count(*) FILTER (WHERE birth_order >= 3) AS third, count(*) FILTER (WHERE mother_at_most < 20) AS young,
    count(*) FILTER (WHERE kind = 'arrival') AS arrivals, count(*) FILTER (WHERE kind = 'departure') AS departures,
    count(*) FILTER (WHERE kind = 'marriage') AS married, count(*) FILTER (WHERE kind = 'divorce') AS divorced,
    count(*) FILTER (WHERE kind = 'marriage' AND (sex = 1 AND at_most < 20 OR sex = 2 AND at_most < 18)) AS early
  FROM happened
), fertility AS ( -- what one birth adds to the rate, on average over the mothers whose age is known
  SELECT 5 * sum(n / years) / sum(n) AS each_birth
  FROM (SELECT mother_age / 5 AS g, count(*) AS n FROM happened WHERE mother_age BETWEEN 15 AND 49 GROUP BY 1) mothers
  LEFT JOIN (SELECT age / 5 AS g, sum(years) AS years FROM pyramid WHERE sex = 2 GROUP BY 1) women USING (g)
), health AS ( -- the hub has counted these: no person's row says anything of them
  SELECT sum(n) FILTER (WHERE what = 'couples' AND month = $4) AS couples,
    sum(n) FILTER (WHERE what = 'couples' AND month = $4 AND code > 0) AS any_method,
    sum(n) FILTER (WHERE what = 'couples' AND month = $4 AND code BETWEEN 1 AND 7) AS modern,
    sum(n) FILTER (WHERE what = 'prenatal_complete') AS prenatal, sum(n) FILTER (WHERE what = 'newborn_complete') AS newborn,
    sum(n) FILTER (WHERE what = 'premarital_checked') AS premarital, sum(n) FILTER (WHERE what = 'elderly_checked') AS elderly_checked
  FROM book JOIN tramxa.tally USING (province, station) WHERE month BETWEEN $3 AND $4 AND month BETWEEN since AND until
)
SELECT code, coalesce(n, 0)::bigint, coalesce(n, 0) * scale / nullif(base, 0)
FROM stock, flow, fertility, health, LATERAL (VALUES
  ('population', persons, 1::float8, 1::float8),
  ('sex_ratio', men, women, 100),
  ('ageing_index', elderly, children, 100),
  ('elderly_share', elderly, of_known_age, 100),
  ('dependency', dependent, working, 100),
  ('births', births, 1, 1),
  ('birth_rate', births, years, 1000),
  ('fertility', births, 1, CASE births WHEN 0 THEN 0 ELSE each_birth END),
  ('sex_ratio_at_birth', boys, girls, 100),
  ('third_births', third, births, 100),
  ('young_mothers', young, births, 100),
  ('deaths', deaths, 1, 1),
  ('death_rate', deaths, years, 1000),
  ('natural_increase', births - deaths, years, 1000),
  ('arrivals', arrivals, 1, 1),
  ('departures', departures, 1, 1),
  ('net_migration', arrivals - departures, years, 1000),
  ('married', married, 1, 1),
  ('marriage_rate', married, years, 1000),
  ('early_marriage', early, married, 100),
  ('divorced', divorced, 1, 1),
  ('any_method', any_method, couples, 100),
  ('modern_method', modern, couples, 100),
  ('prenatal_screening', prenatal, births, 100),
  ('newborn_screening', newborn, births, 100),
  ('premarital_check', premarital, married, 100),
  ('elderly_check', elderly_checked, div(elderly * greatest(months, 12), 12), 100)
) AS indicator (code, n, base, scale)
