import { useQuery } from '../api.js';
import { bytes, count, duration, moment, shellWord } from '../format.js';
import { badge, card, code, empty, facts, loaded, note, table } from '../parts.js';
import { stateOf, useLastKnown } from '../regions.js';

const { h } = preact;
const { useState } = preactHooks;

/** @param {Loss} loss */
const lost = (loss) => (loss.isExact ? count(loss.count) : loss.count > 0 ? `at least ${count(loss.count)}` : 'all later ones');

/** @param {{ region: string }} props */
function Preview({ region }) {
  const query = useQuery('preview', { region });
  return loaded(query, ({ preview, labels }) =>
    preview.isAlreadyFailedOver
      ? empty('The region is failed over already.')
      : [
          facts([
            ['Counted at', moment(query.at ?? 0)],
            ['Lost transactions', preview.lostTransactions ? lost(preview.lostTransactions) : 'no transactional table'],
            ['Fence', preview.lease === null ? 'none: no client may reach the region' : `a lease of ${duration(preview.lease)}`],
          ]),
          preview.warnings.map((warning) => h('p', null, badge('warn', 'warning'), ' ', warning)),
          table(
            [...preview.tables].sort((one, other) => other.lost.count - one.lost.count),
            [
              ['Table', (change) => labels[change.table] ?? change.table],
              ['Heir', (change) => change.heir ?? `stays: ${change.staysBecause}`],
              ['Has all writes up to', (change) => (change.completeUpTo === null ? '?' : moment(change.completeUpTo))],
              ['#Lost writes', (change) => lost(change.lost)],
            ],
            'No table has rows in this region.',
          ),
          note('To do it: ', code(`isochrone region failover ${shellWord(region)}`)),
        ],
  );
}

/** @param {{ region: RegionState, links: RegionLink[] }} props */
function RegionLoss({ region, links }) {
  const [previews, setPreviews] = useState(0);
  const lastKnown = useLastKnown();
  return card(
    `If ${region.name} fails now`,
    h('p', null, badge(...stateOf(region))),
    table(
      links,
      [
        ['Region', (link) => [link.to, ' ', lastKnown(link).mark]],
        ['#Lacks changes', (link) => count(lastKnown(link).known?.changes)],
        ['#Their size', (link) => bytes(lastKnown(link).known?.bytes)],
        ['#Of the last', (link) => duration(lastKnown(link).known?.loss)],
      ],
      'These figures need the action monitor.',
    ),
    h(
      'div',
      { class: 'row' },
      h('button', { type: 'button', onClick: () => setPreviews(previews + 1) }, `Count by table for ${region.name}`),
    ),
    previews > 0 && h(Preview, { key: previews, region: region.name }),
  );
}

export function FailoverPage() {
  return loaded(useQuery('world', {}, 2000), ({ regions, links }) =>
    regions.length === 1
      ? empty('The cluster has one region, so no other could take its rows.')
      : [
          note(
            'A failover loses the writes that the heir lacks, and the rest of their transactions. They become conflict records if the region returns.',
          ),
          regions.map((region) =>
            h(RegionLoss, { key: region.name, region, links: links.filter((link) => link.from === region.name) }),
          ),
        ],
  );
}
