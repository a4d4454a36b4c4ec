// What the pages are made of. Preact sets all text as text, and the content security policy forbids markup from strings.

import { refusalOf } from './api.js';
import { clock } from './format.js';

const { h, render } = preact;
const { useState } = preactHooks;

/** @typedef {import('preact').ComponentChildren} Children */
/** @typedef {'good' | 'warn' | 'bad' | 'plain'} Tone */

/** @param {string} page @param {Record<string, string>} parameters */
export const href = (page, parameters = {}) => `#${page}?${new URLSearchParams(parameters)}`.replace(/\?$/, '');

/** @param {Tone} tone @param {string} text */
export const badge = (tone, text) => h('span', { class: `badge ${tone}` }, text);

/** @param {Children[]} text */
export const note = (...text) => h('p', { class: 'note' }, ...text);

/** @param {string} text */
export const empty = (text) => h('p', { class: 'empty' }, text);

/** @param {string} text */
export const code = (text) => h('code', null, text);

/** @param {Refusal} error */
export const failure = (error) => h('p', { class: 'failure', role: 'alert' }, badge('bad', error.code), ' ', error.message);

/** @param {string} title @param {Children[]} content */
export const card = (title, ...content) => h('section', { class: 'card', 'aria-label': title }, h('h2', null, title), ...content);

/** @param {string} label @param {Children} control */
export const field = (label, control) => h('label', { class: 'field' }, h('span', null, label), control);

/** @param {[string, Children][]} pairs */
export const facts = (pairs) =>
  h(
    'dl',
    { class: 'facts' },
    pairs.map(([name, value]) => h('div', null, h('dt', null, name), h('dd', null, value))),
  );

/** A form whose handler gets the values of its fields. @param {(values: Record<string, string>) => void} onSubmit @param {Children[]} content */
export function form(onSubmit, ...content) {
  /** @param {Event} event */
  const submit = (event) => {
    event.preventDefault();
    const values = new FormData(/** @type {HTMLFormElement} */ (event.currentTarget));
    onSubmit(Object.fromEntries([...values].map(([name, value]) => [name, String(value)])));
  };
  return h('form', { class: 'row', onSubmit: submit }, ...content);
}

/**
 * Shows the value of a query, or that it is loading, has failed, or is stale.
 *
 * @template T
 * @param {import('./api.js').Query<T>} query
 * @param {(value: T) => Children} show
 */
export function loaded({ value, at, error }, show) {
  if (value === undefined) {
    return error ? failure(error) : h('p', { class: 'loading', role: 'status' }, 'Loading…');
  }
  return [
    error && h('p', { class: 'failure', role: 'alert' }, badge('warn', `stale since ${clock(at ?? 0)}`), ' ', error.message),
    h('div', { class: error ? 'stack stale' : 'stack' }, show(value)),
  ];
}

/**
 * A table whose rows become blocks in a narrow window. A heading that begins with # is that of a number.
 *
 * @template T
 * @param {T[]} rows
 * @param {[string, (row: T) => Children][]} columns
 * @param {string} [ifNone]
 */
export function table(rows, columns, ifNone = 'Nothing.') {
  if (rows.length === 0) {
    return empty(ifNone);
  }
  /** @param {string} heading */
  const alignment = (heading) => ({ class: heading.startsWith('#') ? 'number' : undefined });
  return scrolling(
    columns.map(([heading]) => h('th', { scope: 'col', ...alignment(heading) }, heading.replace(/^#/, ''))),
    rows.map((row) =>
      columns.map(([heading, value]) =>
        h('td', { ...alignment(heading), 'data-heading': heading.replace(/^#/, '') }, h('div', null, value(row))),
      ),
    ),
  );
}

/** @param {Children} headings @param {Children[]} rows the cells of each */
export const scrolling = (headings, rows) =>
  h(
    'div',
    { class: 'scroll', tabIndex: 0 },
    h(
      'table',
      null,
      h('thead', null, h('tr', null, headings)),
      h(
        'tbody',
        null,
        rows.map((cells) => h('tr', null, cells)),
      ),
    ),
  );

/** @param {Fields} row */
export const fields = (row) =>
  Object.keys(row).length === 0
    ? h('span', { class: 'muted' }, 'no fields')
    : h(
        'dl',
        { class: 'fields' },
        Object.entries(row).map(([name, value]) => [h('dt', null, name), h('dd', null, value)]),
      );

/** @param {Finding[]} problems */
export const findings = (problems) =>
  h(
    'ul',
    { class: 'findings' },
    problems.map((problem) =>
      h(
        'li',
        null,
        problem.isFailure ? badge('bad', 'problem') : badge('warn', 'warning'),
        h(
          'div',
          null,
          h('p', null, problem.says, problem.since !== null && `, since ${clock(problem.since)}`),
          note('Next: ', code(problem.next)),
        ),
      ),
    ),
  );

/**
 * Asks before a change. The safe answer has the focus.
 *
 * @param {string} action the label of the button
 * @param {Children} question
 * @returns {Promise<boolean>}
 */
export function confirmed(action, question) {
  const dialog = document.body.appendChild(document.createElement('dialog'));
  dialog.ariaLabel = action;
  render(
    [
      h('h2', null, `${action}?`),
      h('div', { class: 'stack' }, question),
      h(
        'div',
        { class: 'row end' },
        h('button', { type: 'button', autofocus: true, onClick: () => dialog.close() }, 'Cancel'),
        h('button', { type: 'button', class: 'danger', onClick: () => dialog.close('yes') }, action),
      ),
    ],
    dialog,
  );
  dialog.showModal();
  addEventListener('hashchange', () => dialog.close(), { once: true });
  return new Promise((resolve) => {
    dialog.onclose = () => {
      dialog.remove();
      resolve(dialog.returnValue === 'yes');
    };
  });
}

/**
 * A button that makes a change after a confirmation, and shows a refusal beside itself.
 *
 * @param {{ label: string, question: Children, run: () => Promise<unknown>, onDone: () => void }} props
 */
export function Change({ label, question, run, onDone }) {
  const [isRunning, setRunning] = useState(false);
  const [error, setError] = useState(/** @type {Refusal | null} */ (null));
  const onClick = async () => {
    if (!isRunning && (await confirmed(label, question))) {
      setRunning(true);
      setError(await run().then(() => null, refusalOf));
      setRunning(false);
      onDone();
    }
  };
  return h('span', null, h('button', { type: 'button', 'aria-busy': isRunning, onClick }, label), error && failure(error));
}
