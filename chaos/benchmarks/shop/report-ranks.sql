SELECT max(n) FROM (SELECT rank() OVER (PARTITION BY customer_id ORDER BY total) n FROM orders) r;
