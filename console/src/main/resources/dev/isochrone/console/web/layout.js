// Arranges the map so that no label touches a line, a marker or another label. A link's label fills a gap in its own line.

/** @typedef {[number, number]} Spot */
/** @typedef {{ x: number, y: number, width: number, height: number }} Box x and y are its centre */
/** @typedef {{ spot: Spot, width: number, height: number }} Site a region's place, and the size of its label */
/** @typedef {{ ends: [number, number], line: Spot[], label?: Box }} Route the link between two sites, by their indexes */

const MARKER = { width: 26, height: 26 };
const LINK_LABEL = { width: 60, height: 16 };
const SITES_ON_EARTH_MAX = 6;
const LABELLED_SITES_MAX = 8;

/** Lines are lists of spots at about this distance, and labels keep it from every spot. */
const STEP = 3;

/** @param {Box} box @param {Spot} spot */
export const covers = (box, [x, y]) => Math.abs(box.x - x) < box.width / 2 + STEP && Math.abs(box.y - y) < box.height / 2 + STEP;

/** @param {Box} a @param {Box} b */
const overlap = (a, b) => covers({ ...a, width: a.width + b.width, height: a.height + b.height }, [b.x, b.y]);

/** Pushes spots apart until they have this distance. @param {Spot[]} spots @param {number} distance */
function spread(spots, distance) {
  const moved = spots.map(([x, y], i) => /** @type {Spot} */ ([x + Math.cos(i), y + Math.sin(i)])); // Equal spots need a direction.
  for (let round = 0; round < 50; round++) {
    for (const spot of moved) {
      for (const other of moved.filter((each) => each !== spot)) {
        const [dx, dy] = [spot[0] - other[0], spot[1] - other[1]];
        const push = Math.max(0, distance / Math.hypot(dx, dy) - 1) / 8;
        spot[0] += dx * push;
        spot[1] += dy * push;
      }
    }
  }
  return moved;
}

/** Puts the spots on a ring, clockwise from west to east. @param {Spot[]} spots @param {Box} frame @returns {Spot[]} */
function ring(spots, frame) {
  const ordered = [...spots].sort((a, b) => a[0] - b[0]);
  return spots
    .map((spot) => ((ordered.indexOf(spot) + 0.5) / spots.length) * 2 * Math.PI)
    .map((angle) => [frame.x - 440 * Math.cos(angle), frame.y - 250 * Math.sin(angle)]);
}

/** An arc that bends away from the other spots. @param {Spot} from @param {Spot} to @param {Spot[]} spots @param {number} bend @returns {Spot[]} */
function arc([x1, y1], [x2, y2], spots, bend) {
  const [dx, dy] = [x2 - x1, y2 - y1];
  const side = spots.reduce((sum, [x, y]) => sum + Math.round((x - x1) * dy - (y - y1) * dx), 0);
  const steps = Math.ceil(Math.hypot(dx, dy) / STEP);
  return Array.from({ length: steps + 1 }, (_, i) => {
    const along = i / steps;
    const aside = (side > 0 ? -bend : bend) * along * (1 - along);
    return [x1 + dx * along + dy * aside, y1 + dy * along - dx * aside];
  });
}

/** The places for a region's label, the best first. @param {Spot} spot @param {Site} site @returns {Box[]} */
function around([x, y], { width, height }) {
  const [dx, dy] = [(width + MARKER.width) / 2 + STEP + 1, (height + MARKER.height) / 2 + STEP + 1];
  return [0, -0.5, 0.5, -1, 1].flatMap((right) =>
    [0, -1, 1].map((down) => ({ x: x + right * dx, y: y + down * dy, width, height })),
  );
}

/** The places for a link's label, from the middle of its line outwards. @param {Spot[]} line @returns {Box[]} */
const along = (line) =>
  [...line.keys()]
    .sort((a, b) => Math.abs(a - line.length / 2) - Math.abs(b - line.length / 2))
    .map((i) => ({ x: line[i][0], y: line[i][1], ...LINK_LABEL }));

/** Gives each label its first free place, if it has one. @param {Site[]} sites @param {Spot[]} spots @param {number} bend */
function attempt(sites, spots, bend) {
  /** @type {Route[]} */
  const routes = spots.flatMap((to, j) =>
    spots.slice(0, j).map((from, i) => ({ ends: [i, j], line: arc(from, to, spots, bend) })),
  );
  const taken = spots.map(([x, y]) => ({ x, y, ...MARKER }));
  /** @param {Box} box @param {Route[]} others */
  const isCrossed = (box, others) => others.some(({ line }) => line.some((spot) => covers(box, spot)));
  /** @param {Box[]} places @param {Route} [own] */
  const take = (places, own) => {
    const others = routes.filter((route) => route !== own);
    const free = places.find((box) => !taken.some((other) => overlap(box, other)) && !isCrossed(box, others));
    taken.push(...(free ? [free] : []));
    return free;
  };
  const passesMarker = routes.some((route) => taken.some((marker, i) => !route.ends.includes(i) && isCrossed(marker, [route])));
  const labels = sites.map((site, i) => take(around(spots[i], site)));
  for (const route of sites.length <= LABELLED_SITES_MAX ? routes : []) {
    route.label = take(along(route.line), route);
  }
  return { spots, labels, routes, taken, isClear: !passesMarker && labels.every(Boolean) && routes.every(({ label }) => label) };
}

/** Keeps the sites as near to their places as the labels allow, or else puts them on a ring. @param {Site[]} sites @param {Box} frame */
export function arrange(sites, frame) {
  const spots = sites.map((site) => site.spot);
  for (const distance of sites.length <= SITES_ON_EARTH_MAX ? [70, 115, 150] : []) {
    for (const bend of [0.28, 0.55, 0, 0.85]) {
      const layout = attempt(sites, spread(spots, distance), bend);
      if (layout.isClear) {
        return { ...layout, isOnEarth: true };
      }
    }
  }
  return { ...attempt(sites, ring(spots, frame), 0), isOnEarth: false };
}
