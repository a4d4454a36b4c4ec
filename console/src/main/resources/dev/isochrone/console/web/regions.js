// What the pages say about regions and links.

import { clock } from './format.js';
import { badge } from './parts.js';

const { useRef } = preactHooks;

/** @param {RegionState} region @returns {[import('./parts.js').Tone, string]} */
export function stateOf({ isFailedOver, isLeaving, answering, nodes }) {
  if (isFailedOver) {
    return ['bad', answering === 0 ? 'away, failed over' : 'failed over'];
  }
  if (answering === 0) {
    return ['bad', 'away'];
  }
  if (isLeaving) {
    return ['warn', 'leaving'];
  }
  if (answering === null) {
    return ['plain', `${nodes} nodes`];
  }
  return [answering === nodes ? 'good' : 'warn', `${answering} of ${nodes} nodes`];
}

/** @param {RegionLink} link @returns {import('./parts.js').Tone} */
export const toneOf = ({ state }) =>
  state === 'streaming' ? 'good' : state === 'lagging' ? 'warn' : state === 'unknown' ? 'plain' : 'bad';

/**
 * Returns a function that gives each link its last known figures. Those of a region that is away come with a mark.
 *
 * @returns {(link: RegionLink) => { known?: RegionLink, mark?: import('./parts.js').Children }}
 */
export function useLastKnown() {
  const seen = useRef(/** @type {Map<string, { link: RegionLink, at: number }>} */ (new Map())).current;
  return (link) => {
    const key = `${link.from} ${link.to}`;
    const last = seen.get(key);
    if (link.state === 'unknown') {
      return { known: last?.link, mark: last && badge('warn', `stale since ${clock(last.at)}`) };
    }
    if (last?.link !== link) {
      seen.set(key, { link, at: Date.now() });
    }
    return { known: link };
  };
}
