-- IntervalStyle, also at the partitions.
CREATE TABLE spans (id int PRIMARY KEY, span interval DEFAULT '3 years', day text);
--> CREATE TABLE
INSERT INTO spans VALUES (1, '0', '01/02/2024'), (2, '1 year 2 mons -3 days 04:05:06.5', '03.04.24'), (3, '-0.25 s', '5-Jan-2024'), (4, '100 hours 10 s', '2024-06-07');
--> INSERT 0 4
SET intervalstyle = iso_8601;
--> SET
SELECT span, ARRAY[span], to_json(span) FROM spans ORDER BY id;
--> span interval | array _interval | to_json json
--> PT0S | {PT0S} | "PT0S"
--> P1Y2M-3DT4H5M6.5S | {P1Y2M-3DT4H5M6.5S} | "P1Y2M-3DT4H5M6.5S"
--> PT-0.25S | {PT-0.25S} | "PT-0.25S"
--> PT100H10S | {PT100H10S} | "PT100H10S"
SELECT count(*) FROM spans WHERE span::text LIKE 'P%';
--> count int8
--> 4
SET intervalstyle = nonsense;
--> ERROR 22023
RESET intervalstyle;
--> RESET
-- The order of dates.
SET datestyle = dmy;
--> SET
SHOW datestyle;
--> DateStyle text
--> ISO, DMY
SELECT day::date FROM spans ORDER BY id;
--> day date
--> 2024-02-01
--> 2024-04-03
--> 2024-01-05
--> 2024-06-07
SELECT count(*) FROM spans WHERE day::date = '2024-02-01';
--> count int8
--> 1
SELECT '31.12.2024 23:59'::timestamp, '8 Jan 99'::date, 'Jan 8 99'::date, '990108'::date;
--> timestamp timestamp | date date | date date | date date
--> 2024-12-31 23:59:00 | 1999-01-08 | 1999-01-08 | 1999-01-08
SELECT '12/31/2024'::date;
--> ERROR 22008
ALTER TABLE spans ADD since date DEFAULT '01/02/2024';
--> ALTER TABLE
SET datestyle = ymd;
--> SET
SELECT '01/02/03'::date, '08-Jan-1999'::date, '99-Jan-08'::date, 'Jan 8 1999'::date;
--> date date | date date | date date | date date
--> 2001-02-03 | 1999-01-08 | 1999-01-08 | 1999-01-08
INSERT INTO spans (id) VALUES (5) RETURNING since;
--> since date
--> 2024-02-01
SET datestyle = iso;
--> SET
SHOW datestyle;
--> DateStyle text
--> ISO, YMD
SET datestyle = dmy, mdy;
--> ERROR 22023
SET datestyle = nonsense;
--> ERROR 22023
RESET datestyle;
--> RESET
-- The forms of dates. The driver accepts only ISO, so each lasts for one statement.
SET TIME ZONE 'Europe/Berlin';
--> SET
CREATE TABLE moments AS SELECT timestamptz '2024-07-01 10:00:00.5Z' AS t;
--> SELECT 1
SELECT set_config('datestyle', 'German', true), t::text, t::date::text, to_json(t) FROM moments;
--> set_config text | t text | t text | to_json json
--> German, DMY | 01.07.2024 12:00:00.5 CEST | 01.07.2024 | "2024-07-01T12:00:00.5+02:00"
SELECT set_config('datestyle', 'SQL', true), t::text, t::timestamp::text, t::text::timestamptz = t FROM moments;
--> set_config text | t text | t text | ?column? bool
--> SQL, MDY | 07/01/2024 12:00:00.5 CEST | 07/01/2024 12:00:00.5 | t
SELECT set_config('datestyle', 'Postgres, DMY', true), t::text, t::date::text, t::text::timestamptz = t FROM moments;
--> set_config text | t text | t text | ?column? bool
--> Postgres, DMY | Mon 01 Jul 12:00:00.5 2024 CEST | 01-07-2024 | t
-- Intervals as zones.
SET TIME ZONE INTERVAL '+00:00' HOUR TO MINUTE;
--> SET
SHOW timezone;
--> TimeZone text
--> <+00>-00
SET TIME ZONE INTERVAL '-05:30' HOUR TO MINUTE;
--> SET
SELECT current_setting('timezone'), t FROM moments;
--> current_setting text | t timestamptz
--> <-05:30>+05:30 | 2024-07-01 04:30:00.5-05:30
SET TIME ZONE INTERVAL '2' HOUR;
--> SET
SHOW timezone;
--> TimeZone text
--> <+02>-02
SET TIME ZONE INTERVAL '1 day';
--> ERROR 22023
SET synchronous_commit = off;
--> SET
-- Encodings.
SELECT convert_to('Äpfel €', 'WIN1252'), convert_from('\x955c', 'Shift_JIS'), convert_from('\xe4', 'iso-8859-1');
--> convert_to bytea | convert_from text | convert_from text
--> \xc47066656c2080 | 表 | ä
SELECT convert_to('€', 'LATIN1');
--> ERROR 22P05
SELECT convert_from('\x95', 'SJIS');
--> ERROR 22021

-- A view means the same to all readers.
SET datestyle = 'ISO, MDY';
--> SET
CREATE VIEW january AS SELECT '01/02/2024'::date AS first;
--> CREATE VIEW
SET datestyle = DMY;
--> SET
CREATE MATERIALIZED VIEW both_months AS SELECT *, date '2024-02-01' AS other FROM january;
--> SELECT 1
SELECT *, '01/02/2024'::date FROM january, both_months;
--> first date | first date | other date | date date
--> 2024-01-02 | 2024-01-02 | 2024-02-01 | 2024-02-01
CREATE VIEW february AS SELECT '01/02/2024'::date;
--> CREATE VIEW
--! ERROR 0A000
