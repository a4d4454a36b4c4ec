// The last hour of each region, from the samples that the nodes keep.

import { call, useLoader } from './api.js';
import { clock, duration, rounded } from './format.js';
import { badge, empty, loaded, note } from './parts.js';

const { h } = preact;
const { useEffect, useRef } = preactHooks;

const STEP_MILLIS = 10_000;
const HOUR_MILLIS = 3_600_000;
const HEIGHT = 150;
const COLORS = ['#2f81f7', '#d97706', '#0d9488', '#c026d3', '#e11d48', '#65a30d', '#7c6cf0', '#78716c'];

/** @typedef {{ title: string, value: (point: Point) => number | null, text: (value: number) => string }} Measure */

/** @type {Measure[]} */
const MEASURES = [
  { title: 'Requests a second', value: (point) => point.requests, text: rounded },
  { title: 'Mean latency', value: (point) => point.latency, text: duration },
  { title: 'Greatest known lag', value: (point) => point.lag, text: duration },
  { title: 'Fullest disk', value: (point) => point.disk, text: (value) => `${rounded(value)} %` },
];

/** Asks only for the last steps, unless a node that was missing has returned with its samples. @param {Point[] | undefined} known */
async function loadPoints(known = []) {
  const newest = Math.max(0, ...known.map((point) => point.at));
  const recent = await call('charts', { from: Math.max(0, newest - STEP_MILLIS) });
  /** @param {Point[]} points */
  const nodesAtNewest = (points) => points.reduce((sum, point) => sum + (point.at === newest ? point.nodes : 0), 0);
  if (newest > 0 && nodesAtNewest(recent) > nodesAtNewest(known)) {
    return call('charts');
  }
  const points = new Map([...recent, ...known].map((point) => [`${point.region} ${point.at}`, point]));
  return [...points.values()].filter((point) => point.at > newest - HOUR_MILLIS);
}

/** A step without a point is a gap. @param {Point[]} points @param {string[]} regions @param {Measure} measure @returns {import('uplot').AlignedData} */
function series(points, regions, measure) {
  const all = points.map((point) => point.at);
  const [first, last] = [Math.min(...all), Math.max(...all)];
  const times = Array.from({ length: (last - first) / STEP_MILLIS + 1 }, (_, step) => first + step * STEP_MILLIS);
  const values = new Map(points.map((point) => [`${point.region} ${point.at}`, measure.value(point)]));
  return [times, ...regions.map((region) => times.map((at) => values.get(`${region} ${at}`) ?? null))];
}

/** @param {HTMLElement} parent @param {string[]} regions @param {Measure} measure */
function createPlot(parent, regions, measure) {
  const axis = { stroke: () => getComputedStyle(parent).color, grid: { stroke: '#8883', width: 1 }, ticks: { show: false } };
  return new uPlot(
    {
      width: parent.clientWidth,
      height: HEIGHT,
      ms: 1,
      padding: [8, 28, 0, 0],
      cursor: { drag: { x: false }, y: false },
      scales: { y: { range: (_plot, _least, most) => [0, most * 1.1 || 1] } },
      axes: [
        { ...axis, size: 26, space: 80, values: (_plot, ticks) => ticks.map((at) => new Date(at).toISOString().slice(11, 19)) },
        { ...axis, size: 62, values: (_plot, ticks) => ticks.map(measure.text) },
      ],
      series: [
        { class: 'hidden' },
        ...regions.map((label, i) => ({
          label,
          stroke: COLORS[i % COLORS.length],
          width: 2,
          points: { size: 4 },
          value: (/** @type {unknown} */ _plot, /** @type {number | null} */ value) =>
            value === null ? '' : measure.text(value),
        })),
      ],
    },
    [[], ...regions.map(() => [])],
    parent,
  );
}

/** @param {{ points: Point[], regions: string[], measure: Measure }} props */
function Chart({ points, regions, measure }) {
  const parent = useRef(/** @type {HTMLDivElement | null} */ (null));
  const plot = useRef(/** @type {import('uplot') | null} */ (null));
  useEffect(() => {
    const element = /** @type {HTMLElement} */ (parent.current);
    const created = createPlot(element, regions, measure);
    const redraw = () => {
      created.setSize({ width: element.clientWidth, height: HEIGHT });
      created.redraw(false, true);
    };
    const listening = new AbortController();
    addEventListener('resize', redraw, listening);
    addEventListener('theme', redraw, listening);
    plot.current = created;
    return () => {
      listening.abort();
      created.destroy();
    };
  }, [regions.join()]);
  useEffect(() => plot.current?.setData(series(points, regions, measure)), [points]);
  return h('figure', null, h('figcaption', null, measure.title), h('div', { class: 'chart', ref: parent }));
}

/** The end of the last step that lacks a node; 0 if there is none. @param {Point[]} points @param {Map<string, number>} nodes */
const incompleteUntil = (points, nodes) =>
  Math.max(0, ...points.filter((point) => point.nodes < (nodes.get(point.region) ?? 0)).map((point) => point.at + STEP_MILLIS));

/** @param {{ health: RegionHealth[] }} props */
export function Charts({ health }) {
  const nodes = new Map(health.map((region) => [region.name, region.nodes.length]));
  const regions = [...nodes.keys()];
  const away = health.flatMap((region) => region.nodes.filter((node) => !node.figures).map((node) => node.name));
  return loaded(useLoader('charts', loadPoints, STEP_MILLIS), (points) => [
    away.length > 0 && h('p', null, badge('warn', 'incomplete'), ` without ${away.join(', ')}`),
    away.length === 0 &&
      incompleteUntil(points, nodes) > 0 &&
      note(`Until ${clock(incompleteUntil(points, nodes))}, the figures lack nodes that have started since.`),
    points.length === 0
      ? empty('The nodes have just started. The first points appear within 20 seconds.')
      : h(
          'div',
          { class: 'charts' },
          MEASURES.map((measure) => h(Chart, { points, regions, measure })),
        ),
  ]);
}
