import { useQuery } from '../api.js';
import { Charts } from '../charts.js';
import { bytes, count, counted, rounded } from '../format.js';
import { badge, card, findings, loaded, note, table } from '../parts.js';

const { h } = preact;
const { useState } = preactHooks;

/** @param {{ region: string }} props */
function Moves({ region }) {
  return loaded(useQuery('moves', { region }, 10_000), ({ moves, upkeep }) => [
    moves.length === 0
      ? note('No replica is moving.')
      : table(moves, [
          ['Moving partitions', (move) => move.partitions.join(', ')],
          ['From', (move) => move.from.join(', ')],
          ['To', (move) => move.to.join(', ')],
        ]),
    upkeep.map((line) => note(line)),
  ]);
}

/** Renders its rows only while it is open. @param {{ partitions: PartitionHealth[] }} props */
function Partitions({ partitions }) {
  const [isOpen, setOpen] = useState(false);
  const leaderless = partitions.filter((partition) => partition.leader === null).length;
  return h(
    'details',
    { onToggle: (/** @type {ToggleEvent} */ event) => setOpen(event.newState === 'open') },
    h(
      'summary',
      null,
      counted(partitions.length, 'partition'),
      ' ',
      leaderless > 0 && badge('bad', `${leaderless} without a known leader`),
    ),
    isOpen &&
      table(partitions, [
        ['#Partition', (partition) => partition.id],
        ['Leader', (partition) => partition.leader ?? badge('bad', 'unknown')],
        ['Replicas', (partition) => partition.replicas.join(', ')],
        ['#Answering', (partition) => partition.answering],
        ['#Stored', (partition) => bytes(partition.storedBytes)],
      ]),
  );
}

/** @param {RegionHealth} region */
const regionCard = (region) =>
  card(
    `Region ${region.name}`,
    table(region.nodes, [
      ['Zone', (node) => node.zone],
      ['Node', (node) => node.name],
      [
        'State',
        (node) => [
          node.figures ? badge('good', 'answers') : badge('bad', 'does not answer'),
          ' ',
          node.suspectedBy > 0 && badge('warn', `suspected by ${node.suspectedBy}`),
        ],
      ],
      ['#Replicas', (node) => count(node.figures?.replicas)],
      ['#Leads', (node) => count(node.figures?.leads)],
      ['#Stored', (node) => bytes(node.figures?.storedBytes)],
      ['#Disk', (node) => (node.figures ? `${rounded(node.figures.disk)} %` : '?')],
    ]),
    h(Partitions, { partitions: region.partitions }),
    region.hasController && h(Moves, { region: region.name }),
  );

/** @param {RegionLoss} loss */
function lossLine({ needsOperator, says }) {
  const known = needsOperator ? badge('warn', 'operator') : badge('good', 'automatic');
  return h('p', null, needsOperator === null ? badge('warn', 'unknown') : known, ' ', says);
}

export function HealthPage() {
  const health = useQuery('health', {}, 3000);
  const ofBackups = useQuery('backups', {}, 60_000);
  return loaded(health, ({ problems, losses, regions }) => [
    card(
      'Problems',
      problems.length === 0 && h('p', null, badge('good', 'healthy'), ' All nodes answer, and all partitions and links work.'),
      findings([...problems, ...(ofBackups.value?.problems ?? [])]),
      ofBackups.error && note(`The state of backups is unknown: ${ofBackups.error.message}`),
    ),
    card('If a region is lost now', losses.map(lossLine)),
    card('The last hour, in UTC', h(Charts, { health: regions })),
    regions.map(regionCard),
  ]);
}
