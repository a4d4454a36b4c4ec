// The libraries that index.html loads. Preact and uPlot declare their own globals.

declare const preactHooks: typeof import('preact/hooks');
declare const d3: typeof import('d3-geo');

type PageProps = { visitor: Visitor; parameters: Record<string, string> };
