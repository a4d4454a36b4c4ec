-- Input and output.
SELECT date 'January 8, 1999', date '1/8/99', date '19990108', date '0044-03-15 BC', date 'infinity', time '4:05 PM', time '24:00';
--> date date | date date | date date | date date | date date | time time | time time
--> 1999-01-08 | 1999-01-08 | 1999-01-08 | 0044-03-15 BC | infinity | 16:05:00 | 24:00:00
SELECT timestamp '2020-06-15T12:34:56.7891239+05', timestamptz '2020-06-15 12:00+05:30', timestamptz '2020-07-01 12:00 Europe/Berlin', timestamptz 'epoch';
--> timestamp timestamp | timestamptz timestamptz | timestamptz timestamptz | timestamptz timestamptz
--> 2020-06-15 12:34:56.789124 | 2020-06-15 06:30:00+00 | 2020-07-01 10:00:00+00 | 1970-01-01 00:00:00+00
SELECT date '2021-02-29';
--> ERROR 22008
SELECT date 'soon';
--> ERROR 22007
SELECT timestamp '294277-01-01';
--> ERROR 22008
SELECT interval '1 year 2 mons -3 days 04:05:06.5', interval '1.5 weeks ago', interval 'P1Y2M3DT4H', interval '1-2 3 4:05', interval '90';
--> interval interval | interval interval | interval interval | interval interval | interval interval
--> 1 year 2 mons -3 days +04:05:06.5 | -10 days -12:00:00 | 1 year 2 mons 3 days 04:00:00 | 1 year 2 mons 3 days 04:05:00 | 00:01:30
SELECT interval '3' day, interval '1 day 2:03:04' hour, interval(1) '1.26 s', timestamp(0) '1999-12-31 23:59:59.5';
--> interval interval day | interval interval hour | interval interval(1) | timestamp timestamp(0) without time zone
--> 3 days | 1 day 02:00:00 | 00:00:01.3 | 1999-12-31 23:59:59
SELECT interval '2147483648 days';
--> ERROR 22015

-- Arithmetic.
SELECT date '2020-01-31' + 30, date '2020-03-01' - date '2020-01-01', date '2020-01-31' + interval '1 mon', date '2020-01-01' + time '10:00', time '23:00' + '2 hours';
--> ?column? date | ?column? int4 | ?column? timestamp | ?column? timestamp | ?column? time
--> 2020-03-01 | 60 | 2020-02-29 00:00:00 | 2020-01-01 10:00:00 | 01:00:00
SELECT timestamp '2020-03-01' - '2020-01-01 12:00', age(timestamp '2020-03-01', '2019-01-31 12:00'), interval '1 mon 1 day' * 1.5, interval '1 mon' / 7;
--> ?column? interval | age interval | ?column? interval | ?column? interval
--> 59 days 12:00:00 | 1 year 1 mon 12:00:00 | 1 mon 16 days 12:00:00 | 4 days 06:51:25.6896
SELECT justify_hours('50 hours'), justify_days('-35 days 2 mons'), justify_interval('1 mon -1 hour');
--> justify_hours interval | justify_days interval | justify_interval interval
--> 2 days 02:00:00 | 25 days | 29 days 23:00:00
SELECT date 'infinity' - date '2020-01-01';
--> ERROR 22008
SELECT now() = current_timestamp, current_date = now()::date, localtimestamp = now()::timestamp, clock_timestamp() >= now();
--> ?column? bool | ?column? bool | ?column? bool | ?column? bool
--> t | t | t | t

-- Fields.
SELECT extract(year FROM t), extract(second FROM t), extract(epoch FROM t), extract(week FROM t), extract(dow FROM t), date_part('ms', t)
  FROM (VALUES (timestamp '2021-01-03 04:05:06.5')) v(t);
--> extract numeric | extract numeric | extract numeric | extract numeric | extract numeric | date_part float8
--> 2021 | 6.500000 | 1609646706.500000 | 53 | 0 | 6500
SELECT extract(epoch FROM interval '1 year 1 mon 1.5 s'), extract(century FROM date '0001-01-01 BC'), extract(day FROM date 'infinity');
--> extract numeric | extract numeric | extract numeric
--> 34149601.500000 | -1 | NULL
SELECT extract(hour FROM date '2020-01-01');
--> ERROR 0A000
SELECT extract(fortnight FROM now());
--> ERROR 22023
SELECT date_trunc('week', t), date_trunc('quarter', t), date_trunc('century', t), date_trunc('minute', t), date_bin('15 min', t, '2000-01-01')
  FROM (VALUES (timestamp '2021-05-16 04:25:06.5')) v(t);
--> date_trunc timestamp | date_trunc timestamp | date_trunc timestamp | date_trunc timestamp | date_bin timestamp
--> 2021-05-10 00:00:00 | 2021-04-01 00:00:00 | 2001-01-01 00:00:00 | 2021-05-16 04:25:00 | 2021-05-16 04:15:00
SELECT make_date(2020, 2, 29), make_time(1, 2, 3.5), make_timestamptz(2020, 1, 1, 0, 0, 0, '+02'), make_interval(0, 1, 2), to_timestamp(1600000000.5);
--> make_date date | make_time time | make_timestamptz timestamptz | make_interval interval | to_timestamp timestamptz
--> 2020-02-29 | 01:02:03.5 | 2019-12-31 22:00:00+00 | 1 mon 14 days | 2020-09-13 12:26:40.5+00
SELECT generate_series(timestamp '2020-01-31', '2020-04-01', '1 mon');
--> generate_series timestamp
--> 2020-01-31 00:00:00
--> 2020-02-29 00:00:00
--> 2020-03-29 00:00:00

-- Templates.
SELECT to_char(timestamptz '2021-03-02 15:04:05.678Z', 'FMDay, FMDDth Mon YYYY "at" HH12:MI:SS.MS am TZ, IYYY-IW'), to_char(interval '26:03:04', 'HH24:MI');
--> to_char text | to_char text
--> Tuesday, 2nd Mar 2021 at 03:04:05.678 pm UTC, 2021-09 | 26:03
SELECT to_date('05 Dec 2000', 'DD Mon YYYY'), to_date('201231', 'YYMMDD'), to_timestamp('2020/1/2 3:04:05.5 -02', 'YYYY-MM-DD HH24:MI:SS.MS TZH');
--> to_date date | to_date date | to_timestamp timestamptz
--> 2000-12-05 | 2020-12-31 | 2020-01-02 05:04:05.5+00
SELECT to_date('2020-02-30', 'YYYY-MM-DD');
--> ERROR 22008

-- Zones. The clocks of New York skipped 02:30 on March 14, and repeated 01:30 on November 7.
SELECT t AT TIME ZONE 'Asia/Kolkata', t AT TIME ZONE 'CET', t AT TIME ZONE 'UTC+3', t AT TIME ZONE interval '-8 hours' FROM (VALUES (timestamptz '2020-07-01Z')) v(t);
--> timezone timestamp | timezone timestamp | timezone timestamp | timezone timestamp
--> 2020-07-01 05:30:00 | 2020-07-01 01:00:00 | 2020-06-30 21:00:00 | 2020-06-30 16:00:00
SELECT now() AT TIME ZONE 'Mars/Base';
--> ERROR 22023
SET TIME ZONE 'America/New_York';
--> SET
SELECT '2021-03-14 02:30'::timestamptz::text, '2021-11-07 01:30'::timestamptz::text, '1800-01-01Z'::timestamptz::text;
--> text text | text text | text text
--> 2021-03-14 03:30:00-04 | 2021-11-07 01:30:00-05 | 1799-12-31 19:03:58-04:56:02
SELECT (t + '1 day')::text, (t + '24 hours')::text, date_trunc('day', t + '1 day')::text, extract(timezone FROM t) FROM (VALUES (timestamptz '2021-03-13 12:00')) v(t);
--> text text | text text | date_trunc text | extract numeric
--> 2021-03-14 12:00:00-04 | 2021-03-14 13:00:00-04 | 2021-03-14 00:00:00-05 | -18000
SET TIME ZONE '+02';
--> SET
SELECT '2020-01-01Z'::timestamptz::text, current_setting('TimeZone');
--> text text | current_setting text
--> 2020-01-01 02:00:00+02 | <+02>-02
SET TIME ZONE -7.5;
--> SET
SELECT '2020-01-01Z'::timestamptz::text, current_setting('TimeZone');
--> text text | current_setting text
--> 2019-12-31 16:30:00-07:30 | <-07:30>+07:30
SET TIME ZONE '+02:00';
--> SET
SELECT '2020-01-01Z'::timestamptz::text;
--> text text
--> 2019-12-31 22:00:00-02
