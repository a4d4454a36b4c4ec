// Uses node-postgres, and prints what it gets.
const { Pool } = require('pg');

const show = (result) => console.log(result.command, result.rowCount, JSON.stringify(result.rows));

async function main() {
  const pool = new Pool();
  const client = await pool.connect();
  await client.query('BEGIN');
  for (const name of ['ada', 'bob']) {
    show(await client.query({
      name: 'add',
      text: 'INSERT INTO customers (email, tags, extra, created) VALUES ($1, $2, $3, $4) RETURNING *',
      values: [`${name}@example.com`, [name, 'a "b"'], { name }, new Date(1e12)],
    }));
  }
  await client.query('COMMIT');
  await client.query('INSERT INTO customers (email) VALUES ($1)', ['ada@example.com'])
    .catch((error) => console.log(error.code, error.constraint, error.detail));
  await client.query('SELECT nothing FROM customers')
    .catch((error) => console.log(error.code, error.position, error.message));
  (await client.query('SELECT 1 AS one; UPDATE customers SET mood = \'busy\'')).forEach(show);
  client.release();

  show(await pool.query('SELECT $1::bytea AS bytes, $2::interval AS span, $3 AS text', [Buffer.from([0, 255]), '1 day', null]));
  const query = 'SELECT email, mood FROM customers WHERE id = ANY($1) AND created < $2 ORDER BY id LIMIT $3';
  (await Promise.all([0, 1, 2].map((limit) => pool.query(query, [[1, 2], new Date(), limit])))).forEach(show);
  await pool.end();
}

main();
