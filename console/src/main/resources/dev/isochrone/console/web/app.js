// The frame: login, navigation and theme.

import { call, refusalOf, setToken, token, useQuery } from './api.js';
import { ActivityPage } from './pages/activity.js';
import { ConflictsPage } from './pages/conflicts.js';
import { FailoverPage } from './pages/failover.js';
import { HealthPage } from './pages/health.js';
import { RowPage } from './pages/row.js';
import { SqlPage } from './pages/sql.js';
import { TablesPage } from './pages/tables.js';
import { WorldPage } from './pages/world.js';
import { card, empty, failure, field, form, href, loaded, note } from './parts.js';

const { h, render } = preact;
const { useEffect, useRef, useState } = preactHooks;

/** @type {Map<string, [string, import('preact').FunctionComponent<PageProps>]>} */
const PAGES = new Map([
  ['world', ['World', WorldPage]],
  ['health', ['Health', HealthPage]],
  ['tables', ['Tables', TablesPage]],
  ['row', ['Rows', RowPage]],
  ['conflicts', ['Conflicts', ConflictsPage]],
  ['failover', ['Failover', FailoverPage]],
  ['sql', ['SQL', SqlPage]],
  ['activity', ['Activity', ActivityPage]],
]);

/** Counts an event of the window, which renders the component again. @param {string} type */
function useEvent(type) {
  const [count, setCount] = useState(0);
  useEffect(() => {
    const onEvent = () => setCount((before) => before + 1);
    addEventListener(type, onEvent);
    return () => removeEventListener(type, onEvent);
  }, [type]);
  return count;
}

function toggleTheme() {
  const root = document.documentElement;
  const isDark = root.dataset.theme ? root.dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  root.dataset.theme = isDark ? 'light' : 'dark';
  localStorage.setItem('theme', root.dataset.theme);
  dispatchEvent(new Event('theme'));
}

/** @param {{ reason?: Refusal }} props */
function Login({ reason }) {
  const [error, setError] = useState(reason);
  /** @param {Record<string, string>} values */
  const logIn = (values) => call('login', values).then(setToken, (refused) => setError(refusalOf(refused)));
  return h(
    'div',
    { class: 'login stack' },
    h('h1', null, 'Log in'),
    error && failure(error),
    card(
      'With a password',
      form(
        logIn,
        field('User', h('input', { name: 'user', required: true, autocomplete: 'username' })),
        field('Password', h('input', { name: 'password', type: 'password', required: true, autocomplete: 'current-password' })),
        h('button', { type: 'submit', class: 'primary' }, 'Log in'),
      ),
    ),
    card(
      'With a token',
      form(
        (values) => setToken(values.token),
        field('Token', h('input', { name: 'token', type: 'password', required: true, pattern: '[!-~]+', autocomplete: 'off' })),
        h('button', { type: 'submit' }, 'Use token'),
      ),
      note("A token of your OpenID provider, or of 'isochrone login'. It stays in this tab."),
    ),
  );
}

/** @param {{ visitor: Visitor, name: string, search: string }} props */
function Page({ visitor, name, search }) {
  const [title, content] = PAGES.get(name) ?? ['Not found', () => empty('There is no such page.')];
  const heading = useRef(/** @type {HTMLHeadingElement | null} */ (null));
  useEffect(() => {
    document.title = `${title} · ${visitor.cluster} · Isochrone`;
    heading.current?.focus({ preventScroll: true }); // The next tab stop is in the page.
  }, [title]);
  return [
    h('h1', { ref: heading, tabIndex: -1 }, title),
    h(content, { key: name, visitor, parameters: Object.fromEntries(new URLSearchParams(search)) }),
  ];
}

function App() {
  useEvent('hashchange');
  const session = useQuery('session', { logins: useEvent('token') });
  const refusals = useEvent('refused');
  useEffect(() => {
    if (refusals > 0) {
      session.reload();
    }
  }, [refusals]);
  const visitor = session.error?.code === 'NOT_AUTHENTICATED' ? undefined : session.value;
  const [, name, search] = /^#?([^?]*)\??(.*)$/s.exec(location.hash) ?? [];
  const current = name || 'world';
  return [
    h(
      'header',
      null,
      h('a', { class: 'brand', href: href('world') }, h('img', { src: 'icon.svg', alt: '' }), 'Isochrone'),
      visitor &&
        h(
          'nav',
          { 'aria-label': 'Pages' },
          [...PAGES].map(([page, [title]]) =>
            h('a', { href: href(page), 'aria-current': page === current ? 'page' : undefined }, title),
          ),
        ),
      h(
        'div',
        { class: 'row tools' },
        visitor && h('span', { class: 'muted' }, [visitor.cluster, visitor.node, visitor.user].filter(Boolean).join(' · ')),
        token() && h('button', { type: 'button', onClick: () => setToken('') }, 'Log out'),
        h('button', { type: 'button', onClick: toggleTheme }, 'Theme'),
      ),
    ),
    h(
      'main',
      { class: 'stack' },
      visitor === null || session.error?.code === 'NOT_AUTHENTICATED'
        ? h(Login, { reason: session.error })
        : loaded(session, (known) => known && h(Page, { visitor: known, name: current, search })),
    ),
  ];
}

document.documentElement.dataset.theme = localStorage.getItem('theme') ?? '';
render(h(App, null), document.body.appendChild(document.createElement('div')));
