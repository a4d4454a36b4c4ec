import { call, Refused, useQuery } from '../api.js';
import { count, duration, moment } from '../format.js';
import { badge, Change, card, code, failure, findings, loaded, note, table } from '../parts.js';

const { h } = preact;

const SLOWEST = `SELECT query, usename, calls, mean_exec_time, max_exec_time, round_trips FROM pg_stat_statements
  WHERE query !~ 'pg_stat_(statements|activity)|isochrone_(locality|remote)_' ORDER BY total_exec_time DESC LIMIT 20`;

const LOCALITY = `SELECT statement, reason, count(*) OVER () FROM isochrone_locality_advice ORDER BY step LIMIT 500;
  SELECT query, usename, calls, round_trips, reason FROM isochrone_remote_statements
  ORDER BY round_trips DESC, calls DESC LIMIT 20`;

const WAITS_MAX = 100;

/** Blockers that don't wait themselves come first, because ending one of them frees its whole queue. */
const WAITS = `SELECT w.pid, w.usename, w.node, w.query, blocker, b.usename, b.node, b.query,
    CASE WHEN blocker < 0 THEN b.backend_type WHEN b.wait_event_type = 'Lock' THEN 'waiting' ELSE b.state END,
    1000 * extract(epoch FROM now() - w.query_start)
  FROM pg_stat_activity w CROSS JOIN unnest(pg_blocking_pids(w.pid)) blocker LEFT JOIN pg_stat_activity b ON b.pid = blocker
  ORDER BY b.wait_event_type IS NOT DISTINCT FROM 'Lock', w.query_start LIMIT ${WAITS_MAX}`;

/** @param {(string | null)[]} columns */
const session = ([pid, user, node, query]) => [
  h('div', null, node === null ? `${pid}, of another user` : `${pid}, ${user ?? 'no session'} at ${node}`),
  query && code(query),
];

/** @param {string} signal a call of a function that signals a session */
async function send(signal) {
  const answer = await call('sql', { text: `SELECT ${signal}`, confirmation: crypto.randomUUID() });
  if (answer.failure || answer.results[0].rows[0][0] !== 't') {
    throw new Refused({
      code: answer.failure?.state ?? 'NOT_ENDED',
      message: answer.failure?.message ?? answer.notices.join(' '),
    });
  }
}

/** @param {SqlAnswer} answer @param {() => void} onDone */
function waits(answer, onDone) {
  if (answer.failure) {
    return failure({ code: answer.failure.state, message: answer.failure.message });
  }
  const all = answer.results[0].rows.map((row) => ({
    waiter: row.slice(0, 4),
    blocker: row.slice(4, 8),
    pid: Number(row[4]),
    state: row[8],
    millis: row[9] === null ? null : Math.max(0, Number(row[9])),
  }));
  /** @param {(typeof all)[number]} wait */
  const end = ({ pid, blocker }) =>
    pid > 0 &&
    h(Change, {
      key: pid,
      label: 'End session',
      question: [h('p', null, 'This closes its connection, and rolls back its transaction.'), session(blocker)],
      run: () => send(`pg_terminate_backend(${pid}, 5000)`),
      onDone,
    });
  return [
    table(
      all,
      [
        ['Waiting', ({ waiter }) => session(waiter)],
        ['#Running for', ({ millis }) => duration(millis)],
        ['Blocked by', ({ blocker }) => session(blocker)],
        ["Blocker's state", ({ state }) => state && badge(state.startsWith('idle') ? 'warn' : 'plain', state)],
        ['Action', end],
      ],
      'No session that you may see waits for a lock.',
    ),
    all.length === WAITS_MAX && note(`These are the first ${WAITS_MAX}.`),
    answer.notices.map((notice) => h('p', null, badge('warn', 'incomplete'), ` ${notice}`)),
  ];
}

/** @param {Answers['work']} all @param {() => void} onDone */
function work(all, onDone) {
  /** @param {(typeof all)[number]} each */
  const cancel = ({ status: { what, pid } }) =>
    pid > 0 &&
    h(Change, {
      key: pid,
      label: 'Cancel statement',
      question: [h('p', null, `This makes the statement of session ${pid} fail: ${what}.`)],
      run: () => send(`pg_cancel_backend(${pid})`),
      onDone,
    });
  return table(
    all,
    [
      ['Work', ({ status }) => status.what],
      ['Node', ({ node }) => node],
      [
        '#Done',
        ({ status: { done, total, unit } }) => `${count(done)}${total > done ? ` of about ${count(total)}` : ''} ${unit}`,
      ],
      ['#Running for', ({ status }) => duration(status.lasted)],
      ['#Gave way for', ({ status }) => duration(status.rested)],
      ['Action', cancel],
    ],
    'No node copies, indexes, verifies or erases rows.',
  );
}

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

/** @param {SqlAnswer} answer */
function locality(answer) {
  if (answer.failure) {
    return failure({ code: answer.failure.state, message: answer.failure.message });
  }
  const [advice, remote] = answer.results.map((result) => result.rows);
  return [
    note('This counts recent statements in the default database: of all users if you may monitor, else your own.'),
    note('The proposals use the statements of all nodes. The second table lists those of this node.'),
    table(
      advice,
      [
        ['Proposed changes, in this order', (row) => code(row[0] ?? '')],
        ['Reason', (row) => row[1]],
      ],
      'There is no change to propose.',
    ),
    Number(advice[0]?.[2]) > advice.length && note("'isochrone locality advise' lists the rest."),
    table(
      remote,
      [
        ['Statements that cross regions most', (row) => code(row[0] ?? '')],
        ['User', (row) => row[1]],
        ['#Calls', (row) => count(Number(row[2]))],
        ['#Round trips', (row) => count(Number(row[3]))],
        ['Reason', (row) => row[4]],
      ],
      'No counted statement crosses regions.',
    ),
  ];
}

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
  const blocked = useQuery('sql', { text: WAITS }, 5000);
  const running = useQuery('work', {}, 3000);
  return [
    card(
      'Long work',
      loaded(running, (all) => work(all, running.reload)),
    ),
    card(
      'Who blocks whom',
      loaded(blocked, (answer) => waits(answer, blocked.reload)),
    ),
    card(`Slow statements at ${visitor.node}`, loaded(useQuery('sql', { text: SLOWEST }, 10_000), statements)),
    card(`Locality at ${visitor.node}`, loaded(useQuery('sql', { text: LOCALITY }, 30_000), locality)),
    card('Open transactions', loaded(useQuery('transactions', {}, 3000), transactions)),
    card('Feeds', loaded(useQuery('feeds', {}, 10_000), feeds)),
    card('Backups', loaded(useQuery('backups', {}, 30_000), backups)),
  ];
}
