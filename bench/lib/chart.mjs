import { formatNumber } from "./numbers.mjs";

/** What most readers want to know: which row of which benchmark says it, and in what words. */
const headlines = [
  {
    title: "Write 16,000 Deployments",
    row: ["synth", "Deployments in 40 charts, whole process", 16_000],
    peer: "cdk8s",
  },
  { title: "Synthesise one object", row: ["start", "slipway synth", 1], peer: "cdk8s synth with ts-node" },
  { title: "Apply 1,000 unchanged objects", row: ["launch", "apply, nothing changed", 1000], peer: "kubectl" },
  { title: "Make 1,000 instances ready", row: ["kinds", "converge", 1000], peer: "kro" },
  {
    title: "Restart a Kubernetes API",
    row: ["start", "restart of slipway dev", 0],
    peer: "kube-apiserver",
    label: "a real control plane",
  },
  { title: "List 7,000 objects", row: ["server", "list of all, p50", 7_000], peer: "kube-apiserver" },
];

/**
 * The headlines as pairs of bars, and in words for who cannot see them.
 *
 * @param {ReadonlyMap<string, { rows: readonly object[] }>} results By the name of the benchmark.
 */
export function drawChart(results) {
  const missing = [];
  const pairs = headlines.flatMap(({ title, row: [benchmark, name, size], peer, label: peerLabel = peer }) => {
    const isRow = (each) => each.name === name && each.size === size && each.peerName.includes(peer);
    const row = results.get(benchmark)?.rows.find(isRow);
    if (row === undefined) {
      missing.push(`results/${benchmark}.json has no "${name}" of ${size} against ${peer}`);
      return [];
    }
    const most = Math.max(row.ours.median, row.peer.median);
    const bar = (label, { median }) => ({ label, share: median / most, value: `${formatNumber(median)} ${row.unit}` });
    return { title, ours: bar("Slipway", row.ours), peer: bar(peerLabel, row.peer) };
  });
  const words = pairs.map(
    ({ title, ours, peer }) => `${title}: ${ours.label} ${ours.value}, ${peer.label} ${peer.value}.`,
  );
  return { svg: drawPairs(pairs), words: words.join(" "), missing };
}

const [width, titleWidth, barWidth, barHeight, pairHeight] = [860, 290, 290, 15, 50];

function drawPairs(pairs) {
  const height = pairs.length * pairHeight + 12;
  const drawBar = ({ label, share, value }, kind, top) => {
    const length = Math.max(2, Math.round(share * barWidth));
    return `  <rect class="${kind}" x="${titleWidth}" y="${top}" width="${length}" height="${barHeight}" rx="2"/>
  <text x="${titleWidth + length + 8}" y="${top + 12}">${label} <tspan class="value">${value}</tspan></text>`;
  };
  const drawn = pairs.map(({ title, ours, peer }, index) => {
    const top = index * pairHeight + 12;
    return `  <text class="title" x="0" y="${top + 20}">${title}</text>
${drawBar(ours, "ours", top)}
${drawBar(peer, "peer", top + barHeight + 3)}`;
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img">
  <title>Slipway beside its peers: shorter bars are better</title>
  <style>
    text { font: 13px system-ui, sans-serif; fill: #57606a; } .title { font-size: 15px; fill: #1f2328; }
    .value { font-weight: 600; } .ours { fill: #1a7f64; } .peer { fill: #afb8c1; }
    @media (prefers-color-scheme: dark) {
      text { fill: #9198a1; } .title { fill: #f0f6fc; } .ours { fill: #3fb68b; } .peer { fill: #59636e; }
    }
  </style>
${drawn.join("\n")}
</svg>
`;
}
