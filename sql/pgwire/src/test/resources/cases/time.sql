-- Input and output.
SELECT date 'January 8, 1999', date '1/8/99', date '19990108', date '0044-03-15 BC', date 'infinity', time '4:05 PM', time '24:00';
SELECT timestamp '2020-06-15T12:34:56.7891239+05', timestamptz '2020-06-15 12:00+05:30', timestamptz '2020-07-01 12:00 Europe/Berlin', timestamptz 'epoch';
SELECT date '2021-02-29';
SELECT date 'soon';
SELECT timestamp '294277-01-01';
SELECT interval '1 year 2 mons -3 days 04:05:06.5', interval '1.5 weeks ago', interval 'P1Y2M3DT4H', interval '1-2 3 4:05', interval '90';
SELECT interval '3' day, interval '1 day 2:03:04' hour, interval(1) '1.26 s', timestamp(0) '1999-12-31 23:59:59.5';
SELECT interval '2147483648 days';

-- Arithmetic.
SELECT date '2020-01-31' + 30, date '2020-03-01' - date '2020-01-01', date '2020-01-31' + interval '1 mon', date '2020-01-01' + time '10:00', time '23:00' + '2 hours';
SELECT timestamp '2020-03-01' - '2020-01-01 12:00', age(timestamp '2020-03-01', '2019-01-31 12:00'), interval '1 mon 1 day' * 1.5, interval '1 mon' / 7;
SELECT justify_hours('50 hours'), justify_days('-35 days 2 mons'), justify_interval('1 mon -1 hour');
SELECT date 'infinity' - date '2020-01-01';
SELECT now() = current_timestamp, current_date = now()::date, localtimestamp = now()::timestamp, clock_timestamp() >= now();

-- Fields.
SELECT extract(year FROM t), extract(second FROM t), extract(epoch FROM t), extract(week FROM t), extract(dow FROM t), date_part('ms', t)
  FROM (VALUES (timestamp '2021-01-03 04:05:06.5')) v(t);
SELECT extract(epoch FROM interval '1 year 1 mon 1.5 s'), extract(century FROM date '0001-01-01 BC'), extract(day FROM date 'infinity');
SELECT extract(hour FROM date '2020-01-01');
SELECT extract(fortnight FROM now());
SELECT date_trunc('week', t), date_trunc('quarter', t), date_trunc('century', t), date_trunc('minute', t), date_bin('15 min', t, '2000-01-01')
  FROM (VALUES (timestamp '2021-05-16 04:25:06.5')) v(t);
SELECT make_date(2020, 2, 29), make_time(1, 2, 3.5), make_timestamptz(2020, 1, 1, 0, 0, 0, '+02'), make_interval(0, 1, 2), to_timestamp(1600000000.5);
SELECT generate_series(timestamp '2020-01-31', '2020-04-01', '1 mon');

-- Templates.
SELECT to_char(timestamptz '2021-03-02 15:04:05.678Z', 'FMDay, FMDDth Mon YYYY "at" HH12:MI:SS.MS am TZ, IYYY-IW'), to_char(interval '26:03:04', 'HH24:MI');
SELECT to_date('05 Dec 2000', 'DD Mon YYYY'), to_date('201231', 'YYMMDD'), to_timestamp('2020/1/2 3:04:05.5 -02', 'YYYY-MM-DD HH24:MI:SS.MS TZH');
SELECT to_date('2020-02-30', 'YYYY-MM-DD');

-- Zones. The clocks of New York skipped 02:30 on March 14, and repeated 01:30 on November 7.
SELECT t AT TIME ZONE 'Asia/Kolkata', t AT TIME ZONE 'CET', t AT TIME ZONE 'UTC+3', t AT TIME ZONE interval '-8 hours' FROM (VALUES (timestamptz '2020-07-01Z')) v(t);
SELECT now() AT TIME ZONE 'Mars/Base';
SET TIME ZONE 'America/New_York';
SELECT '2021-03-14 02:30'::timestamptz::text, '2021-11-07 01:30'::timestamptz::text, '1800-01-01Z'::timestamptz::text;
SELECT (t + '1 day')::text, (t + '24 hours')::text, date_trunc('day', t + '1 day')::text, extract(timezone FROM t) FROM (VALUES (timestamptz '2021-03-13 12:00')) v(t);
