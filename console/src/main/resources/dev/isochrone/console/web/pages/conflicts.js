import { call, useQuery } from '../api.js';
import { moment } from '../format.js';
import { badge, Change, card, empty, failure, form, href, loaded, note, scrolling } from '../parts.js';
import { tableField } from './row.js';

const { h } = preact;

/** @param {string} role @param {Writing} [writing] */
const heading = (role, writing) =>
  h('th', { scope: 'col' }, role, writing && h('div', { class: 'muted' }, `${writing.region ?? '?'}, ${moment(writing.at)}`));

/** One line for each field of either row. @param {Pair} pair @param {Present} present */
function sideBySide({ lost, loser, winner }, { row, isWinner }) {
  const sides = [new Map(Object.entries(lost ?? {})), new Map(Object.entries(row ?? {}))];
  const names = [...new Set(sides.flatMap((side) => [...side.keys()]))].sort();
  return scrolling(
    [
      heading('Field'),
      heading(lost ? 'Loser' : 'Loser: a deletion', loser),
      heading(
        `${isWinner ? 'Winner' : 'Row now; the winner was replaced'}${row ? '' : ': deleted'}`,
        isWinner ? winner : undefined,
      ),
    ],
    names.map((name) => {
      const [before, after] = sides.map((side) => side.get(name));
      return [
        h('th', { scope: 'row' }, name),
        h('td', { class: before === after ? 'value' : 'value lost' }, before ?? '–'),
        h('td', { class: before === after ? 'value' : 'value won' }, after ?? '–'),
      ];
    }),
  );
}

/** @param {string} table @param {Pair} pair @param {() => void} onDone */
function conflictCard(table, pair, onDone) {
  /** @param {string} label @param {string} settlement @param {string} question */
  const button = (label, settlement, question) =>
    h(Change, { label, question, run: () => call('settle', { table, id: pair.id, settlement }), onDone });
  const state = pair.settled === null ? 'withdrawn' : pair.settled === 'drop' ? 'dropped' : 'replayed';
  return h(
    'div',
    { key: pair.id },
    card(
      pair.key,
      pair.isLate && note("The write reached the row's new home after a failover."),
      'value' in pair.present ? sideBySide(pair, pair.present.value) : failure(pair.present.error),
      h(
        'div',
        { class: 'row' },
        pair.isOpen
          ? [
              button('Replay', 'replay', `The loser becomes the row ${pair.key}, unless the row has changed since.`),
              button('Drop', 'drop', `The row ${pair.key} stays as it is, and the loser is given up.`),
            ]
          : badge('plain', state),
        h('a', { href: href('row', { table, key: pair.key }) }, 'Where is this row?'),
      ),
    ),
  );
}

/** @param {{ table: string, from: string }} props */
function Conflicts({ table, from }) {
  const query = useQuery('conflicts', { table, from }, 10_000);
  return loaded(query, ({ conflicts, domain, next }) => [
    domain && note(`These are the conflicts of the domain ${domain}. A console in another domain shows that domain's.`),
    conflicts.length === 0 && empty(from ? 'There are no further conflicts.' : `No write to ${table} was lost.`),
    conflicts.map((pair) => conflictCard(table, pair, query.reload)),
    next && h('a', { href: href('conflicts', { table, from: next }) }, 'Next page'),
  ]);
}

/** @param {PageProps} props */
export function ConflictsPage({ parameters }) {
  return loaded(useQuery('tables'), (tables) => {
    const table = parameters.table ?? (tables.find((each) => each.policy === 'lww') ?? tables[0])?.name;
    return table
      ? [
          form(
            (values) => location.assign(href('conflicts', values)),
            tableField(tables, table),
            h('button', { type: 'submit' }, 'Show'),
          ),
          h(Conflicts, { table, from: parameters.from ?? '' }),
        ]
      : empty('There is no table for which you have a grant.');
  });
}
