import { useQuery } from '../api.js';
import { count, counted, duration, rounded } from '../format.js';
import { badge, card, empty, facts, field, href, loaded, note, table } from '../parts.js';
import { rowForm } from './row.js';

const { h } = preact;
const { useState } = preactHooks;

const PAGE_MAX = 50;

/** @param {Count} rows */
const total = ({ rows }) => Object.values(rows).reduce((sum, each) => sum + each, 0);

/** @param {{ tables: TableSummary[] }} props */
function Listing({ tables }) {
  const counts = useQuery('counts', { tables: tables.map((each) => each.name) }, 10_000);
  /** @param {TableSummary} summary */
  const rows = ({ name }) => {
    const known = counts.error ? undefined : counts.value?.[name];
    return known
      ? [
          known.unknown.length > 0 && badge('warn', `without ${known.unknown.join(', ')}`),
          ' ',
          Object.keys(known.rows).length === 0 ? '?' : count(total(known)),
        ]
      : '?';
  };
  return [
    table(
      tables,
      [
        ['Table', (each) => h('a', { href: href('tables', { table: each.name }) }, each.label)],
        ['Home', (each) => each.home],
        ['Residency', (each) => each.domains.join(', ')],
        ['#Rows', rows],
      ],
      'No table has such a name.',
    ),
    counts.error && note(`The rows are not counted: ${counts.error.message}`),
  ];
}

function AllTables() {
  const [{ filter, first }, setView] = useState({ filter: '', first: 0 });
  /** @param {Event} event */
  const onInput = (event) => setView({ filter: /** @type {HTMLInputElement} */ (event.target).value.toLowerCase(), first: 0 });
  /** @param {string} label @param {number} to @param {boolean} disabled */
  const turn = (label, to, disabled) =>
    h('button', { type: 'button', disabled, onClick: () => setView({ filter, first: to }) }, label);
  return loaded(useQuery('tables', {}, 10_000), (all) => {
    const found = all.filter((each) => each.label.includes(filter));
    return card(
      counted(all.length, 'table'),
      all.length === 0
        ? empty('There is no table for which you have a grant. CREATE TABLE on the page SQL makes one.')
        : [
            field('Filter', h('input', { type: 'search', onInput })),
            h(Listing, { tables: found.slice(first, first + PAGE_MAX) }),
          ],
      found.length > PAGE_MAX &&
        h(
          'div',
          { class: 'row end' },
          h('span', { class: 'muted' }, `${first + 1} to ${Math.min(first + PAGE_MAX, found.length)} of ${count(found.length)}`),
          turn('Previous', first - PAGE_MAX, first === 0),
          turn('Next', first + PAGE_MAX, first + PAGE_MAX >= found.length),
        ),
    );
  });
}

/** @param {{ name: string }} props */
function Homes({ name }) {
  return loaded(useQuery('counts', { tables: [name] }, 5000), ({ [name]: known = { rows: {}, unknown: [] } }) => [
    table([...Object.keys(known.rows), ...known.unknown].sort(), [
      ['Home', (home) => home],
      [
        'Share',
        (home) =>
          home in known.rows ? h('meter', { value: known.rows[home], max: total(known) || 1 }) : badge('warn', 'unknown'),
      ],
      ['#Rows', (home) => count(known.rows[home])],
    ]),
    note('A row counts for the region that wrote it last, also if it has moved since.'),
  ]);
}

/** @param {{ name: string }} props */
function HotKeys({ name }) {
  return loaded(useQuery('hot', { table: name }, 5000), ({ keys, missing }) => [
    table(
      keys,
      [
        ['Key', ({ key }) => h('a', { href: href('row', { table: name, key }) }, key)],
        ['Region', (hot) => hot.region],
        ['#Reads/s', (hot) => rounded(hot.rate.reads)],
        ['#Writes/s', (hot) => rounded(hot.rate.writes)],
      ],
      'No row that you may read here has stood out in the last 10 seconds.',
    ),
    missing.length > 0 && h('p', null, badge('warn', 'incomplete'), ` without ${missing.join(', ')}`),
  ]);
}

/** @param {{ name: string }} props */
function OneTable({ name }) {
  return loaded(useQuery('table', { table: name }), ({ summary, ...definition }) => [
    card(
      summary.label,
      facts([
        ['Home', summary.home],
        ['Residency', summary.domains.join(', ') || 'anywhere'],
        ['Copies', definition.copies],
        ['History', definition.history > 0 ? duration(definition.history) : 'none'],
        ['Transactions', definition.isTransactional ? 'yes' : 'no'],
        ['Conflicts', h('a', { href: href('conflicts', { table: summary.name }) }, summary.policy ?? 'only in a failover')],
      ]),
    ),
    card('Where is this row?', rowForm(h('input', { type: 'hidden', name: 'table', value: summary.name }), '', definition.key)),
    h(
      'div',
      { class: 'columns' },
      card(
        'Columns',
        table(definition.columns, [
          ['Column', (column) => column.name],
          ['Type', (column) => column.type],
          ['Rule', (column) => (column.isKey ? badge('plain', 'key') : column.isRequired && 'not null')],
        ]),
      ),
      card('Rows for each home', h(Homes, { name: summary.name })),
      card(
        'Indexes',
        table(
          definition.indexes,
          [
            ['Index', (index) => index.name],
            ['Columns', (index) => index.columns.join(', ')],
            ['Kind', (index) => [index.isUnique && badge('plain', 'unique'), !index.isValid && badge('warn', 'not valid')]],
          ],
          'Only the primary key.',
        ),
      ),
      card('Hot keys', h(HotKeys, { name: summary.name })),
    ),
  ]);
}

/** @param {PageProps} props */
export function TablesPage({ parameters }) {
  return parameters.table ? h(OneTable, { name: parameters.table }) : h(AllTables, null);
}
