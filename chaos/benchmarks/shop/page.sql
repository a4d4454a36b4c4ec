\set c random(1, :customers)
\set o random(1, 6 * :customers)
SELECT * FROM customers WHERE email = 'user' || :c || '@example.org' LIMIT 21;
SELECT count(*) FROM orders WHERE customer_id = :c;
SELECT * FROM orders WHERE customer_id = :c ORDER BY created_at DESC LIMIT 10;
SELECT l.*, p.name FROM lines l JOIN products p ON p.id = l.product_id WHERE l.order_id = :o;
