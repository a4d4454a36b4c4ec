const same = require('assert').deepStrictEqual;
const { DataSource, EntitySchema, ILike, ArrayContains } = require('typeorm');

const part = process.argv[2];
const isAltered = part === 'alter';
const Author = new EntitySchema({
  name: 'author',
  columns: {
    id: { type: 'uuid', primary: true, generated: 'uuid' },
    name: { type: 'citext', unique: true },
    created: { type: 'timestamptz', createDate: true },
  },
  relations: { books: { type: 'one-to-many', target: 'book', inverseSide: 'author', cascade: true } },
});
const Book = new EntitySchema({
  name: 'book',
  columns: {
    id: { type: 'int', primary: true, generated: true },
    title: { type: 'varchar', length: 80, comment: 'as printed' },
    tags: { type: 'text', array: true, default: '{}' },
    state: { type: 'enum', enum: isAltered ? ['new', 'lent', 'sold'] : ['new', 'sold'], default: 'new' },
    ...(isAltered && { stock: { type: 'int', default: 3 } }),
  },
  indices: [{ columns: ['title'] }],
  checks: [{ expression: "title <> ''" }],
  relations: { author: { type: 'many-to-one', target: 'author', onDelete: 'CASCADE' } },
});
const db = new DataSource({ type: 'postgres', url: process.env.DATABASE_URL, entities: [Author, Book] });

async function synchronize() {
  await db.synchronize();
  same((await db.driver.createSchemaBuilder().log()).upQueries, []);
}

const parts = {
  synchronize,
  async write() {
    await db.manager.save(Author, { name: 'Ann', books: [{ title: 'Äpfel', tags: ['fruit'] }, { title: 'Milk' }] });
    await db.manager.upsert(Author, { name: 'ANN' }, ['name']);
    const [page, count] = await db.manager.findAndCount(Author, { relations: { books: true }, take: 5 });
    same([page[0].books.length, count], [2, 1]);
    same(await db.manager.countBy(Book, { title: ILike('äpf%'), tags: ArrayContains(['fruit']) }), 1);
    same((await db.transaction((own) => own.find(Book, { lock: { mode: 'pessimistic_write' } }))).length, 2);
  },
  async alter() {
    await synchronize();
    same(await db.manager.sum(Book, 'stock', { state: 'new' }), 6);
  },
  async clear() {
    await db.dropDatabase();
    await synchronize();
    same(await db.manager.count(Book), 0);
  },
};
db.initialize().then(parts[part]).then(() => db.destroy());
