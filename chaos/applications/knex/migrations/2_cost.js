exports.up = (knex) =>
  knex.schema
    .alterTable('books', (table) => table.decimal('price', 8, 2).notNullable().alter())
    .alterTable('books', (table) => table.renameColumn('price', 'cost'));

exports.down = (knex) => knex.schema.alterTable('books', (table) => table.renameColumn('cost', 'price'));
