import { call, useQuery } from '../api.js';
import { bytes, count, duration, share } from '../format.js';
import { WorldMap } from '../map.js';
import { badge, Change, card, loaded, note, table } from '../parts.js';
import { stateOf, toneOf, useLastKnown } from '../regions.js';

const { h } = preact;

/** @param {{ links: RegionLink[] }} props */
function Links({ links }) {
  const rates = useQuery('throughput', {}, 5000);
  const lastKnown = useLastKnown();
  /** @param {RegionLink} link */
  const rate = (link) => {
    const ofRegion = (rates.error ? [] : (rates.value ?? [])).filter((each) => each.from === link.from);
    return link.state === 'unknown' || ofRegion.length === 0
      ? '?'
      : `${bytes(ofRegion.find((each) => each.to === link.to)?.bytesPerSecond ?? 0)}/s`;
  };
  return table(links, [
    ['Link', (link) => `${link.from} → ${link.to}`],
    [
      'State',
      (link) => [badge(toneOf(link), link.state), ' ', lastKnown(link).mark, ' ', h('span', { class: 'muted' }, link.why)],
    ],
    ['#Lag', (link) => duration(lastKnown(link).known?.lag)],
    ['#Waiting changes', (link) => count(lastKnown(link).known?.changes)],
    ['#Throughput', rate],
  ]);
}

/** @param {World} world @param {Visitor} visitor @param {() => void} onDone */
function demoButtons({ regions, links }, visitor, onDone) {
  /** @param {string} label @param {string} question @param {object} order */
  const button = (label, question, order) => h(Change, { label, question, run: () => call('demo', order), onDone });
  /** @param {RegionLink} link */
  const linkButton = ({ from, to }) =>
    links.some((link) => link.state === 'paused' && [from, to].includes(link.from) && [from, to].includes(link.to))
      ? button(`Mend ${from} ↔ ${to}`, 'The waiting changes follow.', { action: 'mend', region: from, other: to })
      : button(`Cut ${from} ↔ ${to}`, 'Replication pauses in both directions. Both regions keep serving their own rows.', {
          action: 'cut',
          region: from,
          other: to,
        });
  /** @param {RegionState} region */
  const regionButton = ({ name, answering }) =>
    answering === 0
      ? button(`Bring back ${name}`, 'Its servers start with the data that they had.', { action: 'start', region: name })
      : button(`Stop ${name}`, 'Its servers stop as in a crash. Its rows take no writes until it returns or is failed over.', {
          action: 'stop',
          region: name,
        });
  return card(
    'Break something',
    h('div', { class: 'row' }, links.filter((link) => link.from < link.to).map(linkButton)),
    h('div', { class: 'row' }, regions.filter((region) => region.name !== visitor.region).map(regionButton)),
    note(`Only the demo has these buttons. This console runs in ${visitor.region}, so that region stays.`),
  );
}

/** @param {Statements} [statements] */
function describe(statements) {
  if (!statements) {
    return '?';
  }
  return share(statements) ? `${share(statements)} of ${count(statements.local + statements.remote)}` : 'none ran';
}

/** @param {PageProps} props */
export function WorldPage({ visitor }) {
  const query = useQuery('world', {}, 2000);
  const counts = useQuery('statements', {}, 5000);
  const statements = counts.error ? {} : (counts.value ?? {});
  return loaded(query, (world) => [
    h('section', { class: 'card', 'aria-label': 'Map' }, h(WorldMap, { world, statements })),
    visitor.isDemo && demoButtons(world, visitor, query.reload),
    h(
      'div',
      { class: 'columns' },
      card(
        'Regions',
        table(world.regions, [
          ['Region', (region) => region.name],
          ['State', (region) => badge(...stateOf(region))],
          ['#Partitions', (region) => count(region.partitions)],
          ['#Local statements', (region) => describe(statements[region.name])],
        ]),
      ),
      card(
        'Residency domains',
        table(
          world.domains,
          [
            ['Domain', (domain) => domain.name],
            ['Its rows stay in', (domain) => domain.regions.join(', ')],
          ],
          'There is no domain, so every region may hold every row.',
        ),
      ),
    ),
    world.regions.length > 1 &&
      card(
        'Links',
        world.links.length > 0 ? h(Links, { links: world.links }) : note('Lag and throughput need the action monitor.'),
      ),
  ]);
}
