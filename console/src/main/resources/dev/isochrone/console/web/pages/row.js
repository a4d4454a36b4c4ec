import { useQuery } from '../api.js';
import { duration, moment } from '../format.js';
import { badge, card, empty, facts, failure, field, fields, form, href, loaded, note, table } from '../parts.js';

const { h } = preact;

/** @param {import('../parts.js').Children} tableField @param {string} key @param {string} placeholder */
export const rowForm = (tableField, key, placeholder) =>
  form(
    (values) => location.assign(href('row', values)),
    tableField,
    field('Key', h('input', { name: 'key', required: true, defaultValue: key, placeholder, spellcheck: false })),
    h('button', { type: 'submit', class: 'primary' }, 'Find'),
  );

/** @param {TableSummary[]} tables @param {string} [chosen] */
export const tableField = (tables, chosen) =>
  field(
    'Table',
    h(
      'select',
      { name: 'table' },
      tables.map(({ name, label }) =>
        h('option', { value: name, selected: name === chosen || name === `default.${chosen}` }, label),
      ),
    ),
  );

/** @param {Copy} copy */
function content({ content: read }) {
  if ('error' in read) {
    return failure(read.error);
  }
  return read.value.rows.length === 0 ? h('span', { class: 'muted' }, 'no such row') : read.value.rows.map(fields);
}

/** @param {{ parameters: Record<string, string> }} props */
function Row({ parameters }) {
  return [
    card(
      'Copies',
      loaded(useQuery('row', parameters, 3000), ({ home, hasMoved, slot, copies }) => [
        facts([
          ['Home', home ? `${home}${hasMoved ? ', moved there' : ''}` : 'none: every region takes writes'],
          ['Slot', slot],
        ]),
        table(copies, [
          ['Region', (copy) => [copy.region, ' ', copy.region === home && badge('good', 'home')]],
          ['Partition', (copy) => [copy.partition, h('div', { class: 'muted' }, copy.nodes.join(', '))]],
          ['#Age at most', (copy) => duration('value' in copy.content ? copy.content.value.age : null)],
          ['Row', content],
        ]),
      ]),
    ),
    card(
      'History',
      loaded(useQuery('history', parameters, 10_000), ({ versions, hasOlder, completeFrom }) => [
        table(
          versions,
          [
            ['Time', (entry) => moment(entry.at)],
            ['Written in', (entry) => entry.region ?? '?'],
            ['Row', (entry) => (entry.row ? fields(entry.row) : badge('plain', 'deleted'))],
          ],
          'The row has no versions.',
        ),
        note(hasOlder ? "'isochrone history' lists the older versions." : `Complete since ${moment(completeFrom)}.`),
      ]),
    ),
  ];
}

/** @param {PageProps} props */
export function RowPage({ parameters }) {
  const tables = useQuery('tables');
  return [
    card(
      'Where is this row?',
      loaded(tables, (all) =>
        all.length === 0
          ? empty('There is no table for which you have a grant.')
          : [
              rowForm(tableField(all, parameters.table), parameters.key ?? '', ''),
              note('Join the parts of a key by /, such as FR/2996944.'),
            ],
      ),
    ),
    parameters.key && h(Row, { parameters }),
  ];
}
