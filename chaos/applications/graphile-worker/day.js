const same = require('assert').deepStrictEqual;
const { on } = require('events');
const { run } = require('graphile-worker');

const NUMBERS = [...Array(30).keys()];

async function main() {
  const seen = [];
  const taskList = {
    note: ({ n }) => void seen.push(n),
    fail: () => Promise.reject(new Error('on purpose')),
  };
  // The workers poll so rarely that only notifications wake them.
  const runner = await run({ concurrency: 4, pollInterval: 600_000, taskList });
  const completions = on(runner.events, 'job:complete');
  await runner.addJob('note', { n: -1 }, { jobKey: 'key0', runAt: new Date('2999-01-01') });
  await runner.addJob('fail', {}, { maxAttempts: 1 });
  for (const n of NUMBERS) {
    await runner.addJob('note', { n }, { jobKey: `key${n}` });
  }
  for (let i = 0; i <= NUMBERS.length; i++) {
    await completions.next();
  }
  await runner.stop();
  same(seen.sort((a, b) => a - b), NUMBERS);
}

main();
