\set ON_ERROR_STOP on
\pset format unaligned
\dn archive
\d
\dt
\dt archive.*
\di
\dv
\ds
\dm
\df
\dT
\dT+ mood
CREATE UNIQUE INDEX by_mail ON customers (lower(email) text_pattern_ops DESC, (extra ->> 'n')) INCLUDE (tags) WHERE id > 0;
\d by_mail
\d customers
\d+ customers
\d+ orders
\d archive.notes
\d orders_day_total_idx
\d+ orders_pkey
\d totals
\d tickets
\d customers_id_seq
\d orders_number_seq
\copy customers (email, "Full Name", tags, extra) from stdin with (format csv)
ada@example.com,"Lovelace, Ada","{a,b}","{""n"": 1}"
bob@example.com,,,
\.
\copy (select id, email, "Full Name", mood, tags, extra from customers order by id) to stdout with (format csv, header)
\copy orders (customer, total, code) from stdin
1	9.5	EUR
1	\N	\N
\.
\set FETCH_COUNT 1
SELECT customer, number, total, code FROM orders ORDER BY number;
\unset FETCH_COUNT
SELECT * FROM totals \gdesc
