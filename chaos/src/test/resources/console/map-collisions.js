// Draws the map of these regions, and lists its faults as the browser measures them.
async (names) => {
  const { WorldMap } = await import('/map.js');
  const regions = names.map((name) => ({ name, nodes: 3, answering: 3 }));
  const links = names.flatMap((from, i) =>
    names.slice(0, i).map((to, j) => ({ from, to, state: ['streaming', 'lagging', 'unknown'][j % 3], lag: j ? 3_528_000 : 488 })),
  );
  const world = { regions, links, domains: [{ name: 'eu', regions: [names[0]] }] };
  const statements = Object.fromEntries(names.map((name) => [name, { local: 1, remote: 0 }]));
  const map = document.body.appendChild(document.createElement('div'));
  preact.render(preact.h(WorldMap, { world, statements }), map);

  const all = (selector) => [...map.querySelectorAll(selector)];
  const boxes = (selector) => all(selector).map((element) => ({ element, box: element.getBBox() }));
  const dots = all('.link path')
    .flatMap((path) => [...path.getAttribute('d').matchAll(/([-\d.]+),([-\d.]+)/g)])
    .map(([, x, y]) => ({ box: { x: x - 2, y: y - 2, width: 4, height: 4 } }));
  const obstacles = [...boxes('text, circle'), ...dots];
  const touch = (a, b) => a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;
  const faults = boxes('text')
    .filter(({ element, box }) => obstacles.some((other) => other.element?.parentNode !== element.parentNode && touch(box, other.box)))
    .map(({ element }) => `${element.textContent} touches something`);
  return all('.link text').length === links.length ? faults : [...faults, 'a link has no label'];
}
