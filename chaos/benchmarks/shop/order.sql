\set c random(1, :customers)
\set p random(1, 999)
BEGIN;
SELECT id, price FROM products WHERE id IN (:p, :p + 1);
INSERT INTO orders (customer_id, status, total) VALUES (:c, 'new', 0) RETURNING id AS o \gset
INSERT INTO lines (order_id, product_id, quantity, unit_price) VALUES (:o, :p, 1, 9.99), (:o, :p + 1, 2, 9.99);
UPDATE orders SET total = 29.97, status = 'placed' WHERE id = :o;
COMMIT;
