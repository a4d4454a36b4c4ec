import { call, refusalOf, useQuery } from '../api.js';
import { counted, csv, duration } from '../format.js';
import { badge, card, code, confirmed, empty, failure, note, scrolling } from '../parts.js';

const { h } = preact;
const { useRef, useState } = preactHooks;

/** The text stays while the user looks at other pages, until the next login. */
let draft = 'SELECT now(), current_region()';
addEventListener('token', () => {
  draft = '';
});

/** @typedef {{ text: string, millis: number, answer?: SqlAnswer, error?: Refusal }} Run */

/** Runs the text, and asks first if it writes. Returns null if the user declines. @param {string} text @param {AbortSignal} signal @returns {Promise<Run | null>} */
async function run(text, signal) {
  let confirmation = '';
  while (true) {
    const start = performance.now();
    try {
      const answer = await call('sql', { text, confirmation }, signal);
      if (!answer.needsConfirmation) {
        return { text, answer, millis: performance.now() - start };
      }
    } catch (refused) {
      const error = signal.aborted ? { code: 'CANCELLED', message: 'the text was cancelled' } : refusalOf(refused);
      const doubt = confirmation ? '. Its changes may have been made; look before you repeat it' : '';
      return { text, millis: 0, error: { code: error.code, message: error.message + doubt } };
    }
    const isConfirmed = await confirmed('Run', [h('p', null, 'This text changes the database.'), h('pre', null, text)]);
    if (!isConfirmed) {
      return null;
    }
    confirmation = crypto.randomUUID();
  }
}

/** @param {SqlResult} result */
function download(result) {
  const url = URL.createObjectURL(new Blob([csv(result)], { type: 'text/csv' }));
  Object.assign(document.createElement('a'), { href: url, download: 'result.csv' }).click();
  URL.revokeObjectURL(url);
}

/** Marks the names of regions. @param {{ lines: string[] }} props */
function Plan({ lines }) {
  const regions = useQuery('world').value?.regions.map((region) => region.name) ?? [];
  const words = lines.join('\n').split(/([\w-]+)/);
  return h(
    'pre',
    { class: 'plan', tabIndex: 0 },
    words.map((word) => (regions.includes(word) ? h('mark', null, word) : word)),
  );
}

/** @param {SqlResult} result */
function resultCard(result) {
  const { columns, rows, tag } = result;
  if (tag === 'EXPLAIN') {
    return card('Plan', h(Plan, { lines: rows.map(([line]) => line ?? '') }));
  }
  if (columns.length === 0) {
    return h('p', null, badge('good', 'done'), ' ', tag);
  }
  /** @param {number} i */
  const kind = (i) => (columns[i].isNumber ? 'number' : 'value');
  return card(
    tag === null ? `The first ${counted(rows.length, 'row')}` : counted(rows.length, 'row'),
    scrolling(
      columns.map((column) => h('th', { scope: 'col', class: column.isNumber ? 'number' : undefined }, column.name)),
      rows.map((row) => row.map((text, i) => h('td', { class: kind(i) }, text ?? h('i', { class: 'muted' }, 'null')))),
    ),
    h('div', { class: 'row' }, h('button', { type: 'button', onClick: () => download(result) }, 'Download CSV')),
  );
}

/** @param {SqlFailure} error @param {string} text */
function sqlFailure({ state, message, fields, position }, text) {
  const before = text.slice(0, position ?? 0).split('\n');
  return [
    failure({ code: state, message }),
    position !== null &&
      note(`Line ${before.length}: `, code(text.slice(position, position + 40).split('\n')[0] || 'at the end')),
    [fields.DETAIL, fields.HINT].map((line) => line && note(line)),
  ];
}

/** @param {Run} last */
const outcome = ({ text, millis, answer, error }) => [
  error && failure(error),
  answer && [
    answer.notices.map((notice) => h('p', null, badge('warn', 'notice'), ' ', notice)),
    answer.failure
      ? [
          sqlFailure(answer.failure, text),
          answer.failure.state === '40003'
            ? note('The changes may have been made. Look before you repeat the text.')
            : answer.results.length > 0 && note('The statements before it are undone, except DDL and what a COMMIT has ended.'),
        ]
      : [answer.results.map(resultCard), note(`Answered in ${duration(millis)}.`)],
  ],
];

export function SqlPage() {
  const editor = useRef(/** @type {HTMLTextAreaElement | null} */ (null));
  const [running, setRunning] = useState(/** @type {AbortController | null} */ (null));
  const [last, setLast] = useState(/** @type {Run | null} */ (null));
  /** Runs the selection, or else all. @param {string} prefix */
  const start = async (prefix) => {
    const { value, selectionStart, selectionEnd } = /** @type {HTMLTextAreaElement} */ (editor.current);
    if (!running) {
      const controller = new AbortController();
      setRunning(controller);
      setLast(await run(prefix + (value.slice(selectionStart, selectionEnd) || value), controller.signal));
      setRunning(null);
    }
  };
  /** @param {KeyboardEvent} event */
  const onKeyDown = (event) => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && start('');
  const onInput = () => {
    draft = editor.current?.value ?? '';
  };
  return [
    card(
      'Editor',
      h('textarea', { ref: editor, 'aria-label': 'Statements', rows: 7, spellcheck: false, value: draft, onInput, onKeyDown }),
      h(
        'div',
        { class: 'row' },
        h('button', { type: 'button', class: 'primary', 'aria-busy': running !== null, onClick: () => start('') }, 'Run'),
        h('button', { type: 'button', onClick: () => start('EXPLAIN ') }, 'Explain'),
        h('button', { type: 'button', onClick: () => start('EXPLAIN ANALYZE ') }, 'Explain and measure'),
        running && h('button', { type: 'button', onClick: () => running.abort() }, 'Stop'),
        h('span', { class: 'muted' }, 'Ctrl+Enter runs the selection, or else all.'),
      ),
    ),
    h('div', { class: 'stack', 'aria-live': 'polite' }, last ? outcome(last) : empty('Results appear here.')),
  ];
}
