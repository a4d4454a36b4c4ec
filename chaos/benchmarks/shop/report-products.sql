SELECT product_id, sum(quantity * unit_price) FROM lines GROUP BY 1 ORDER BY 2 DESC LIMIT 10;
