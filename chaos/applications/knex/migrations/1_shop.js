exports.up = (knex) =>
  knex.schema
    .createTable('authors', (table) => {
      table.increments();
      table.string('name').notNullable().unique();
      table.timestamps(true, true);
    })
    .createTable('books', (table) => {
      table.uuid('id').primary().defaultTo(knex.fn.uuid());
      table.integer('author').references('authors.id').onDelete('CASCADE').index();
      table.integer('price').checkPositive();
      table.enu('state', ['new', 'sold']).defaultTo('new');
      table.jsonb('facts').index(null, 'gin');
    });

exports.down = (knex) => knex.schema.dropTable('books').dropTable('authors');
