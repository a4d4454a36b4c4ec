const same = require('assert').deepStrictEqual;
const knex = require('knex')({ client: 'pg', connection: process.env.DATABASE_URL });

knex
  .transaction(async (db) => {
    const [{ id }] = await db('authors').insert({ name: 'Ann' }).onConflict('name').merge().returning('id');
    await db('books').insert([{ author: id, price: 10, facts: { pages: 100 } }, { author: id, price: 5 }]);
    same(await db('books').whereJsonSupersetOf('facts', { pages: 100 }).increment('price'), 1);
    same(await db('books').orderBy('price').forUpdate().skipLocked().pluck('price'), [5, 11]);
    same((await db('authors').columnInfo('name')).maxLength, 255);
  })
  .then(() => knex.destroy());
