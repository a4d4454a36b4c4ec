// The calls of the node's console. answers.d.ts has their types.

const { useEffect, useState } = preactHooks;

const TOKEN = 'token';
const BODY_BYTES_MAX = 64 << 10;

/** Asking again does not help after these. */
const FINAL = ['NOT_PERMITTED', 'NOT_RESIDENT', 'NOT_SUPPORTED', 'INVALID_REQUEST', 'NO_SUCH_TABLE'];

/** Even a page that loads once asks again after these. */
const PASSING = ['UNREACHABLE', 'HTTP 503'];
const RETRY_MILLIS = 3000;

export class Refused extends Error {
  /** @param {Refusal} refusal */
  constructor({ code, message }) {
    super(message);
    this.code = code;
  }
}

/** @param {unknown} failure */
export const refusalOf = (failure) =>
  failure instanceof Refused ? failure : new Refused({ code: 'DEFECT', message: String(failure) });

/** Keeps the token for this tab only. @param {string} token empty to log out */
export function setToken(token) {
  sessionStorage.setItem(TOKEN, token);
  dispatchEvent(new Event('token'));
}

export const token = () => sessionStorage.getItem(TOKEN) ?? '';

/**
 * @template {keyof Answers} Name
 * @param {Name} name
 * @param {object} parameters
 * @param {AbortSignal} [signal]
 * @returns {Promise<Answers[Name]>}
 */
export async function call(name, parameters = {}, signal = undefined) {
  const body = new Blob([JSON.stringify(parameters)]);
  if (body.size > BODY_BYTES_MAX) {
    throw new Refused({ code: 'TOO_LARGE', message: "a request has at most 64 KiB; use 'isochrone sql' for more" });
  }
  const headers = { 'content-type': 'application/json', ...(token() && { authorization: `Bearer ${token()}` }) };
  const response = await fetch(`api/${name}`, { method: 'POST', headers, body, signal }).catch(() => {
    throw new Refused({ code: 'UNREACHABLE', message: 'the node of this console does not answer' });
  });
  if (!response.ok) {
    throw new Refused({ code: `HTTP ${response.status}`, message: await response.text() });
  }
  /** @type {Outcome<Answers[Name]>} */
  const outcome = await response.json();
  if ('value' in outcome) {
    return outcome.value;
  }
  if (outcome.error.code === 'NOT_AUTHENTICATED' && name !== 'session' && name !== 'login') {
    dispatchEvent(new Event('refused'));
  }
  throw new Refused(outcome.error);
}

/**
 * The last answer, and the failure of a later attempt.
 *
 * @template T
 * @typedef {{ value?: T, at?: number, error?: Refusal, reload: () => void }} Query
 */

/**
 * Loads an answer, and again after each pause while the tab is visible.
 *
 * @template T
 * @param {string} key another one starts again without a value
 * @param {(last: T | undefined) => Promise<T>} load
 * @param {number} pauseMillis 0 to load once
 * @returns {Query<T>}
 */
export function useLoader(key, load, pauseMillis) {
  const [state, setState] = useState(/** @type {{ key: string, value?: T, at?: number, error?: Refusal }} */ ({ key }));
  const [reloads, setReloads] = useState(0);
  useEffect(() => {
    let isCurrent = true;
    let timer = 0;
    let last = state.key === key ? state : { key };
    const attempt = async () => {
      if (!document.hidden || last.value === undefined) {
        last = await load(last.value).then(
          (value) => ({ key, value, at: Date.now() }),
          (failure) => {
            const error = refusalOf(failure);
            return FINAL.includes(error.code) ? { key, error } : { ...last, error };
          },
        );
      }
      if (isCurrent) {
        setState(last);
        const code = last.error?.code ?? '';
        const pause = pauseMillis || (PASSING.includes(code) ? RETRY_MILLIS : 0);
        if (pause > 0 && !FINAL.includes(code)) {
          timer = setTimeout(attempt, pause);
        }
      }
    };
    void attempt();
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [key, reloads]);
  return { ...(state.key === key && state), reload: () => setReloads((count) => count + 1) };
}

/**
 * @template {keyof Answers} Name
 * @param {Name} name
 * @param {object} parameters
 * @returns {Query<Answers[Name]>}
 */
export function useQuery(name, parameters = {}, pauseMillis = 0) {
  return useLoader(name + JSON.stringify(parameters), () => call(name, parameters), pauseMillis);
}
