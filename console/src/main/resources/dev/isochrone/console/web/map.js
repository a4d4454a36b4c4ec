// The regions and their links on a map.

import { useLoader } from './api.js';
import { duration } from './format.js';
import { note } from './parts.js';
import { stateOf, toneOf } from './regions.js';

const { h } = preact;
const { useMemo } = preactHooks;

const WIDTH = 960;
const HEIGHT = 400;
const projection = d3
  .geoNaturalEarth1()
  .rotate([-11, 0])
  .scale(190)
  .translate([WIDTH / 2, 258]);

/** Longitude and latitude for a region without coordinates, by how its name begins. @type {[RegExp, [number, number]][]} */
const USUAL_PLACES = [
  [/^us-west/, [-121, 40]],
  [/^us-central/, [-95, 41]],
  [/^us\b/, [-77, 39]],
  [/^(ca|northamerica)\b/, [-74, 47]],
  [/^(sa|southamerica)\b/, [-47, -23]],
  [/^eu(rope)?-north/, [18, 59]],
  [/^eu(rope)?-central/, [9, 50]],
  [/^eu(rope)?-south/, [10, 44]],
  [/^eu(rope)?\b/, [-6, 53]],
  [/^af(rica)?\b/, [19, -33]],
  [/^me\b/, [51, 26]],
  [/^(ap|asia)-southeast/, [104, 1]],
  [/^(ap|asia)-south/, [73, 19]],
  [/^(ap|asia)\b/, [139, 36]],
  [/^australia/, [151, -34]],
];

/** Places each region, and moves it down until it covers no other. @param {RegionState[]} regions */
function place(regions) {
  /** @type {Map<string, [number, number]>} */
  const points = new Map();
  for (const { name, coordinates } of regions) {
    const onEarth = coordinates
      ? /** @type {[number, number]} */ ([coordinates.longitude / 1e6, coordinates.latitude / 1e6])
      : USUAL_PLACES.find(([pattern]) => pattern.test(name))?.[1];
    let [x, y] = (onEarth && projection(onEarth)) ?? [110, 200];
    while ([...points.values()].some(([otherX, otherY]) => Math.abs(otherX - x) < 90 && Math.abs(otherY - y) < 56)) {
      [x, y] = y < HEIGHT - 110 ? [x, y + 28] : [x + 45, y];
    }
    points.set(name, [x, y]);
  }
  return points;
}

const STATES = ['streaming', 'unknown', 'lagging', 'waiting', 'paused', 'parked'];

/** For each pair of regions, the direction with the worse state or lag. @param {RegionLink[]} links */
function worseDirections(links) {
  const sorted = [...links].sort(
    (one, other) => STATES.indexOf(one.state) - STATES.indexOf(other.state) || (one.lag ?? 0) - (other.lag ?? 0),
  );
  return [...new Map(sorted.map((link) => [[link.from, link.to].sort().join(' '), link])).values()];
}

/**
 * An arc that bends away from the other regions.
 *
 * @param {RegionLink} link @param {Map<string, [number, number]>} points @param {boolean} hasLabel
 */
function arc(link, points, hasLabel) {
  const [[x1, y1], [x2, y2]] = [link.from, link.to].sort().map((region) => points.get(region) ?? [0, 0]);
  const side = [...points.values()].reduce((sum, [x, y]) => sum + Math.round((x - x1) * (y2 - y1) - (y - y1) * (x2 - x1)), 0);
  const bend = side > 0 ? -0.14 : 0.14;
  const [bendX, bendY] = [(y2 - y1) * bend, (x1 - x2) * bend];
  const [middleX, middleY] = [(x1 + x2) / 2, (y1 + y2) / 2];
  const figure = link.state === 'streaming' || link.state === 'lagging' ? duration(link.lag) : link.state;
  return h(
    'g',
    { class: `link ${toneOf(link)} ${link.state}` },
    h('path', { d: `M${x1},${y1} Q${middleX + bendX},${middleY + bendY} ${x2},${y2}` }),
    hasLabel && h('text', { x: middleX + bendX / 2, y: middleY + bendY / 2 + 4 }, figure),
  );
}

/** @param {RegionState} region @param {[number, number]} point @param {string[]} domains */
function marker(region, [x, y], domains) {
  const [tone, state] = stateOf(region);
  return h(
    'g',
    { class: `region ${tone}`, transform: `translate(${x} ${y})` },
    h('circle', { class: 'halo', r: 17 }),
    h('circle', { r: 7 }),
    h('text', { class: 'name', y: -24 }, region.name),
    h('text', { y: 33 }, tone === 'good' ? domains.join(', ') : state),
  );
}

/** @param {{ world: World }} props */
export function WorldMap({ world: { regions, links, domains } }) {
  const land = useLoader('land', () => fetch('land.json').then((response) => response.json()), 0).value;
  const outline = useMemo(() => (land ? d3.geoPath(projection)(land) : null) ?? '', [land]);
  const points = place(regions);
  return [
    h(
      'svg',
      { class: 'map', viewBox: `0 0 ${WIDTH} ${HEIGHT}`, role: 'img', 'aria-label': 'The regions and links of the tables below' },
      h('path', { class: 'land', d: outline }),
      worseDirections(links).map((link) => arc(link, points, regions.length <= 5 || link.state !== 'streaming')),
      regions.map((region) =>
        marker(
          region,
          points.get(region.name) ?? [0, 0],
          domains.filter((domain) => domain.regions.includes(region.name)).map((domain) => `domain ${domain.name}`),
        ),
      ),
    ),
    regions.some((region) => !region.coordinates) && note('A region without coordinates is placed by its name.'),
  ];
}
