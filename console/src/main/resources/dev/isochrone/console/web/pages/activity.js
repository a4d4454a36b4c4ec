import { useQuery } from '../api.js';
import { count, duration, moment } from '../format.js';
import { badge, card, code, failure, findings, loaded, note, table } from '../parts.js';

const { h } = preact;

const SLOWEST = `SELECT query, usename, calls, mean_exec_time, max_exec_time, round_trips FROM pg_stat_statements
  WHERE query NOT LIKE '%pg_stat_statements%' ORDER BY total_exec_time DESC LIMIT 20`;

/** @param {SqlAnswer} answer */
const statements = (answer) =>
  answer.failure
    ? failure({ code: answer.failure.state, message: answer.failure.message })
    : table(
        answer.results[0].rows,
        [
          ['Statement', (row) => code(row[0] ?? '')],
          ['User', (row) => row[1]],
          ['#Calls', (row) => count(Number(row[2]))],
          ['#Mean', (row) => duration(Number(row[3]))],
          ['#Longest', (row) => duration(Number(row[4]))],
          ['#Round trips', (row) => count(Number(row[5]))],
        ],
        'This node has run no statement that you may see.',
      );

/** @param {Transactions} open */
const transactions = (open) => [
  table(
    open.oldest,
    [
      ['Transaction', ({ status }) => code(status.id)],
      ['Node', ({ node }) => node],
      ['State', ({ status }) => [badge(status.isInDoubt ? 'bad' : 'plain', status.state), ' ', status.reason]],
      ['#Age', ({ status }) => duration(status.age)],
    ],
    'No transaction is open.',
  ),
  open.count > open.oldest.length && note(`These are the oldest of ${count(open.count)}.`),
  open.missing.length > 0 && h('p', null, badge('warn', 'incomplete'), ` without ${open.missing.join(', ')}`),
];

/** @param {Answers['feeds']} groups */
const feeds = (groups) =>
  table(
    Object.entries(groups),
    [
      ['Group', ([name]) => name],
      ['Table', ([, group]) => ('value' in group ? group.value.table : failure(group.error))],
      ['#Members', ([, group]) => count('value' in group ? group.value.members : null)],
      ['#Lag', ([, group]) => duration('value' in group ? group.value.lag : null)],
    ],
    "There is no consumer group. 'isochrone feed create' makes one.",
  );

/** @param {Answers['backups']} state */
const backups = (state) => [
  table(
    state.backups,
    [
      ['Backup', (backup) => [backup.name, ' ', backup.problem && badge('warn', backup.problem)]],
      ['Domain', (backup) => backup.domain],
      ['#Tables', (backup) => count(backup.tables)],
      ['Restores up to', (backup) => moment(backup.upTo)],
    ],
    'No backup has run.',
  ),
  findings(state.problems),
];

/** @param {PageProps} props */
export function ActivityPage({ visitor }) {
  return [
    card(`Slow statements at ${visitor.node}`, loaded(useQuery('sql', { text: SLOWEST }, 10_000), statements)),
    card('Open transactions', loaded(useQuery('transactions', {}, 3000), transactions)),
    card('Feeds', loaded(useQuery('feeds', {}, 10_000), feeds)),
    card('Backups', loaded(useQuery('backups', {}, 30_000), backups)),
  ];
}
