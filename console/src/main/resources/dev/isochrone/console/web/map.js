// The regions and their links on a map.

import { useLoader } from './api.js';
import { duration, share } from './format.js';
import { arrange, covers } from './layout.js';
import { note } from './parts.js';
import { stateOf, toneOf } from './regions.js';

const { h } = preact;
const { useMemo } = preactHooks;

/** @import { Box, Route, Spot } from './layout.js' */

const FRAME = { x: 480, y: 200, width: 960, height: 400 };
const LINE_HEIGHT = 15;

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

/** @param {RegionState} region @returns {Spot} */
const placeOf = ({ name, coordinates }) =>
  coordinates
    ? [coordinates.longitude / 1e6, coordinates.latitude / 1e6]
    : (USUAL_PLACES.find(([pattern]) => pattern.test(name))?.[1] ?? [-35, 20]);

/** Shows the whole world, or a part if that has all places. @param {Spot[]} places */
function projectionOf(places) {
  const world = d3.geoNaturalEarth1().rotate([-11, 0]).scale(190).translate([FRAME.x, 258]);
  const [[left, top], [right, bottom]] = d3.geoPath(world).bounds({ type: 'MultiPoint', coordinates: places });
  const zoom = Math.min(5, 560 / (right - left), 240 / (bottom - top));
  return zoom < 1.5 || (left === right && top === bottom)
    ? world
    : world
        .scale(190 * zoom)
        .translate([FRAME.x + (FRAME.x - (left + right) / 2) * zoom, FRAME.y + (258 - (top + bottom) / 2) * zoom]);
}

const STATES = ['streaming', 'unknown', 'lagging', 'waiting', 'paused', 'parked'];

/** The direction with the worse state or lag. @param {RegionLink[]} links @param {string[]} pair */
const worseDirection = (links, pair) =>
  links
    .filter(({ from, to }) => pair.includes(from) && pair.includes(to))
    .sort((one, other) => STATES.indexOf(one.state) - STATES.indexOf(other.state) || (one.lag ?? 0) - (other.lag ?? 0))
    .pop();

/** @param {RegionLink} link @param {Route} route */
function arc(link, { line, label }) {
  const isDrawn = line.map((spot) => !(label && covers(label, spot)));
  const path = line.map(([x, y], i) => (isDrawn[i] ? `${isDrawn[i - 1] ? 'L' : 'M'}${x.toFixed(1)},${y.toFixed(1)}` : ''));
  const figure = link.state === 'streaming' || link.state === 'lagging' ? duration(link.lag) : link.state;
  return h(
    'g',
    { class: `link ${toneOf(link)} ${link.state}` },
    h('title', null, `${link.from} → ${link.to}: ${figure}`),
    h('path', { d: path.join('') }),
    label && h('text', { x: label.x, y: label.y + 4 }, figure),
  );
}

/** The lines below a region's name. @param {RegionState} region @param {World} world @param {Statements} [statements] */
function detailsOf(region, { domains }, statements) {
  const [tone, state] = stateOf(region);
  const own = domains.filter((domain) => domain.regions.includes(region.name)).map((domain) => `domain ${domain.name}`);
  const local = statements ? share(statements) : '';
  return [local && `${local} local`, tone === 'good' ? own.join(', ') : state].filter(Boolean);
}

/** Leaves room for wide fonts, and for a share that comes and goes. @param {string} name @param {string[]} details */
const sizeOf = (name, details) => ({
  width: Math.max(84, name.length * 10, ...details.map((line) => line.length * 7.5)),
  height: (1 + Math.max(1, details.length)) * LINE_HEIGHT + 2,
});

/** @param {RegionState} region @param {string[]} details @param {Spot} spot @param {Box} [label] */
function marker(region, details, [cx, cy], label) {
  const { x, y } = label ?? { x: cx, y: cy - 32 };
  const top = y + 5 - (details.length * LINE_HEIGHT) / 2;
  return h(
    'g',
    { class: `region ${stateOf(region)[0]}` },
    h('circle', { class: 'halo', cx, cy, r: 14 }),
    h('circle', { cx, cy, r: 7 }),
    h('text', { class: 'name', x, y: top }, region.name),
    details.map((line, i) => h('text', { x, y: top + (i + 1) * LINE_HEIGHT }, line)),
  );
}

/** @param {Box[]} boxes */
function viewBox(boxes) {
  const xs = boxes.flatMap(({ x, width }) => [x - width / 2, x + width / 2]);
  const ys = boxes.flatMap(({ y, height }) => [y - height / 2, y + height / 2]);
  return [Math.min(...xs), Math.min(...ys), Math.max(...xs) - Math.min(...xs), Math.max(...ys) - Math.min(...ys)].join(' ');
}

/** @param {{ world: World, statements: Answers['statements'] }} props */
export function WorldMap({ world, statements }) {
  const { regions, links } = world;
  const places = regions.map(placeOf);
  const projection = useMemo(() => projectionOf(places), [places.join()]);
  const land = useLoader('land', () => fetch('land.json').then((response) => response.json()), 0).value;
  const outline = useMemo(() => (land ? d3.geoPath(projection)(land) : null) ?? '', [land, projection]);
  const details = regions.map((region) => detailsOf(region, world, statements[region.name]));
  const sites = regions.map(({ name }, i) => ({ spot: projection(places[i]) ?? places[i], ...sizeOf(name, details[i]) }));
  const { spots, labels, routes, taken, isOnEarth } = useMemo(() => arrange(sites, FRAME), [JSON.stringify(sites)]);
  const map = h(
    'svg',
    { class: 'map', viewBox: viewBox([FRAME, ...taken]), role: 'img', 'aria-label': 'The regions and links of the tables below' },
    isOnEarth && h('path', { class: 'land', d: outline }),
    routes.map((route) => {
      const pair = route.ends.map((i) => regions[i].name);
      const link = worseDirection(links, pair);
      return link && arc(link, route);
    }),
    regions.map((region, i) => marker(region, details[i], spots[i], labels[i])),
  );
  return [
    h('div', { class: 'atlas' }, map),
    note(
      "Lines show the lag of replication. “Local” is the share of a region's statements in the last minute that needed no other region.",
    ),
    isOnEarth && regions.some((region) => !region.coordinates) && note('A region without coordinates is placed by its name.'),
  ];
}
