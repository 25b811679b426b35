// The page of the delivery map. Text from the analyzed code enters the document only as
// text nodes and attribute values, never as markup.
(() => {
  const $ = (id) => document.getElementById(id);
  const map = JSON.parse($("data").textContent);
  const findings = new Map(map.findings.map((f) => [f.id, f]));
  const questions = [
    { key: "lost", short: "lost", safe: "kept", name: "Lost", text: "Can a message be lost?" },
    { key: "twice", short: "twice", safe: "once", name: "Applied twice", text: "Can it be applied twice?" },
    { key: "outOfOrder", short: "order", safe: "order", name: "Out of order", text: "Can it be out of order?" },
  ];
  const marks = { unsafe: "✗", unknown: "?", safe: "✓" };
  const verdicts = Object.keys(marks);
  const filters = ["search", "service", "broker", "question", "verdict"];

  let view = "graph";
  let selected = []; // flows
  let opener = null; // regains the focus when the details close
  let drawn = []; // the elements of the view, each with its flows

  // Elements

  function fill(element, attributes, children) {
    for (const [name, value] of Object.entries(attributes)) {
      if (typeof value === "function") element.addEventListener(name, value);
      else element.setAttribute(name, value);
    }
    element.append(...children.flat(Infinity).filter(Boolean));
    return element;
  }
  const html = (tag, attributes, ...children) => fill(document.createElement(tag), attributes, children);
  const svg = (tag, attributes, ...children) => fill(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);
  const small = (...parts) => html("small", {}, parts.filter(Boolean).join(" · "));
  const badge = (verdict, text = verdict) => html("span", { class: `badge ${verdict}` }, `${marks[verdict]} ${text}`);
  const where = (place) => (place?.file ? `${place.file}:${place.line}` : "");
  const topicName = (flow) => flow.topic || "unresolved topic";
  const endName = (end) => end?.function ?? "not found";
  const brief = (question, verdict) => (verdict === "safe" ? question.safe : question.short);
  const asked = () => questions.filter((q) => !$("question").value || q.key === $("question").value);
  const worst = (flows, among) => verdicts.find((v) => flows.some((f) => among.some((q) => f[q.key].verdict === v)));

  // item returns a line that expands to its body, if it has one.
  function item(style, summary, ...body) {
    const attributes = { class: `item ${style}` };
    if (!body.flat(Infinity).some(Boolean)) return html("div", attributes, summary);
    return html("details", attributes, html("summary", {}, summary), body);
  }

  function expanded(element) {
    element.open = true;
    return element;
  }

  // Details

  function source(place) {
    const lines = Object.entries(map.sources?.[place.file] ?? {}).filter(([n]) => Math.abs(n - place.line) <= 4);
    return lines.length > 0 && html("pre", { class: "source" },
      lines.map(([n, text]) => html("span", { "data-line": n, class: +n === place.line ? "here" : "" }, text)));
  }

  const step = (s) => item("step", [s.crash && html("b", {}, "✗ "), s.message, small(where(s))], source(s));

  function fix(f) {
    const style = (line) => (/^\+(?!\+\+ )/.test(line) ? "safe" : /^-(?!-- )/.test(line) ? "unsafe" : "");
    return item("fix", [html("strong", {}, "Fix: "), f.message, small(f.safe ? map.safeFix : map.unsafeFix)],
      f.assumptions?.map((a) => html("p", {}, `Assumes that ${a}.`)),
      html("pre", {}, f.diff.split("\n").map((line) => html("span", { class: style(line) }, line))));
  }

  const findingBody = (f) => [f.trace?.map(step), f.fixes?.map(fix), f.noFix && html("p", {}, html("strong", {}, "No automatic fix: "), f.noFix)];

  function reason(r) {
    const mark = html("b", { role: "img", "aria-label": r.verdict }, `${marks[r.verdict]} `);
    return item(r.verdict, [mark, r.message, small(where(r), r.rule, r.suppressed && "suppressed")],
      source(r), r.finding && findingBody(findings.get(r.finding)), r.advice && html("p", {}, html("strong", {}, "To resolve: "), r.advice));
  }

  function fact(label, f) {
    const faulty = f?.reasons?.find((r) => r.finding);
    return f && item("", [html("strong", {}, `${label}: `), `${f.summary} `, faulty && badge(faulty.verdict, faulty.rule)], f.reasons?.map(reason));
  }

  const tableFacts = (t) => t && [
    html("h3", {}, `${t.relay ? "Outbox" : "Inbox"} table ${t.name}`, small(t.module)), fact("Relay", t.relay), fact("Pruning", t.pruning),
  ];

  function answer(question, { verdict, reasons }) {
    const others = reasons.filter((r) => r.verdict !== verdict);
    return [
      html("h3", {}, `${question.text} `, badge(verdict)),
      reasons.filter((r) => r.verdict === verdict).map((r, i) => (i === 0 && r.finding ? expanded(reason(r)) : reason(r))),
      others.length > 0 && item("", `Other evidence (${others.length})`, others.map(reason)),
    ];
  }

  function flowDetails(flow) {
    const end = (role, e) => item("", [html("strong", {}, `${role}: `), endName(e), small(e?.service, where(e))], e && [source(e), e.trace?.map(step)]);
    return [
      html("h2", {}, topicName(flow)),
      html("p", {}, small(flow.broker, flow.messageType, flow.topicFiles && `named in ${flow.topicFiles.join(", ")}`)),
      end("Producer", flow.producer), end("Handler", flow.handler),
      questions.map((q) => answer(q, flow[q.key])),
      html("h3", {}, "Delivery"), fact("Ordering scope", flow.ordering), fact("Dead letters", flow.deadLetters),
      tableFacts(flow.outbox), tableFacts(flow.inbox),
    ];
  }

  const choices = (flows) => [
    html("h2", {}, `${flows.length} flows`),
    flows.map((f) => html("button", { class: "choice", click: () => select([f], opener, flows) },
      `${endName(f.producer)} → ${endName(f.handler)}`, small(topicName(f), f.messageType, where(f.producer)),
      questions.map((q) => badge(f[q.key].verdict, brief(q, f[q.key].verdict))))),
  ];

  // select shows the details of one flow, a choice of several, or nothing.
  function select(flows, from, backTo) {
    const panel = $("details");
    selected = flows;
    opener = from;
    panel.hidden = flows.length === 0;
    panel.replaceChildren(html("div", {},
      html("button", { class: "close", click: () => select([], opener) }, "Close"),
      backTo && html("button", { class: "close", click: () => select(backTo, opener) }, "Back"),
      flows.length === 1 ? flowDetails(flows[0]) : choices(flows)));
    panel.scrollTop = 0;
    (panel.hidden ? opener : panel)?.focus({ preventScroll: true });
    opener?.scrollIntoView({ block: "nearest" }); // the graph is scaled to the remaining width
    highlight(flows);
    saveState();
  }

  function highlight(flows) {
    const lit = new Set(flows);
    const chosen = new Set(selected);
    for (const [element, own] of drawn) {
      element.classList.toggle("dim", lit.size > 0 && !own.some((f) => lit.has(f)));
      element.classList.toggle("selected", own.some((f) => chosen.has(f)));
    }
  }

  // Graph

  const nodeWidth = 310;
  const columnGap = 80;
  const rowGap = 10;
  const ruler = document.createElement("canvas").getContext("2d");

  // shorten drops the start of text, which is the least specific part, until it fits a node.
  function shorten(text, font) {
    ruler.font = `${font} system-ui, sans-serif`;
    const rest = [...text].slice(-100);
    while (rest.length > 0 && ruler.measureText(text).width > nodeWidth - 24) {
      rest.shift();
      text = `…${rest.join("")}`;
    }
    return text;
  }

  // components returns the groups of connected flows. Laying them out separately is much
  // faster, and keeps them in the order of their topics. A group that is too tall to follow
  // is split by topic, which repeats its producers and handlers.
  function components(flows) {
    const g = new dagre.graphlib.Graph();
    flows.forEach((f) => g.setPath(f.path));
    return dagre.graphlib.alg.components(g).flatMap((ids) => {
      const group = flows.filter((f) => ids.includes(f.path[1]));
      return ids.length > 30 ? [...Map.groupBy(group, (f) => f.path[1]).values()] : [group];
    });
  }

  function layOut(flows) {
    const g = new dagre.graphlib.Graph().setGraph({ rankdir: "LR", nodesep: rowGap, edgesep: 0, ranksep: columnGap, ranker: "longest-path" });
    for (const flow of flows) {
      flow.path.forEach((id, column) => {
        if (!g.hasNode(id)) g.setNode(id, { ...map.graph.nodes[id], width: nodeWidth, height: column === 1 ? 64 : 46, flows: [] });
        g.node(id).flows.push(flow);
        if (column === 0) return;
        const from = flow.path[column - 1];
        if (!g.hasEdge(from, id)) g.setEdge(from, id, { flows: [] });
        g.edge(from, id).flows.push(flow);
      });
    }
    dagre.layout(g);
    if (g.graph().height > 600) { // centered columns would start out of sight
      for (const column of Map.groupBy(g.nodes().map((id) => g.node(id)), (n) => n.column).values()) {
        const top = Math.min(...column.map((n) => n.y - n.height / 2));
        column.forEach((n) => (n.y -= top));
      }
    }
    return g;
  }

  function drawNode(n) {
    const answers = questions.map((q) => ({ ...q, verdict: worst(n.flows, [q]) }));
    const element = svg("g", {
      class: `node ${["producer", "topic", "handler"][n.column]} ${n.missing ? "missing" : ""}`,
      transform: `translate(${n.x - n.width / 2} ${n.y - n.height / 2})`,
      role: "button", tabindex: -1,
      "aria-label": [n.title, n.detail, ...answers.map((a) => `${a.name}: ${a.verdict}`)].join(", "),
      click: () => select(n.flows, element),
      mouseenter: () => highlight(n.flows),
      mouseleave: () => highlight(selected),
    },
    svg("title", {}, `${n.title}\n${n.detail}`),
    svg("rect", { width: n.width, height: n.height, rx: n.column === 1 ? 14 : 5 }),
    svg("text", { class: "title", x: 12, y: n.detail || n.column === 1 ? 19 : 27 }, shorten(n.title, "600 13px")),
    svg("text", { class: "detail", x: 12, y: 35 }, shorten(n.detail, "11px")),
    n.column === 1 && answers.map((a, i) => svg("g", { class: `chip ${a.verdict}`, transform: `translate(${12 + 68 * i} 42)` },
      svg("rect", { width: 63, height: 16, rx: 8 }), svg("text", { x: 31, y: 12 }, `${marks[a.verdict]} ${brief(a, a.verdict)}`))));
    drawn.push([element, n.flows]);
    return element;
  }

  function drawEdge(from, to, { flows }) {
    const verdict = worst(flows, asked());
    const middle = (from.x + to.x) / 2;
    const d = `M${from.x + nodeWidth / 2} ${from.y}C${middle} ${from.y} ${middle} ${to.y} ${to.x - nodeWidth / 2 - 8} ${to.y}`;
    const element = svg("path", { class: `edge ${verdict}`, d, "marker-end": `url(#arrow-${verdict})` });
    drawn.push([element, flows]);
    return element;
  }

  // navigate moves the focus within a column, or along an edge. The graph is one tab stop.
  function navigate(event, nodes) {
    const at = nodes.find((n) => n.element === event.target);
    if (!at) return;
    const column = nodes.filter((n) => n.column === at.column);
    const beside = (offset) => nodes.find((n) => n.column === at.column + offset && n.flows.some((f) => at.flows.includes(f)));
    const next = {
      ArrowUp: column[column.indexOf(at) - 1], ArrowDown: column[column.indexOf(at) + 1],
      ArrowLeft: beside(-1), ArrowRight: beside(1), Home: column[0], End: column.at(-1),
    }[event.key];
    if (next) {
      nodes.forEach((n) => n.element.setAttribute("tabindex", n === next ? 0 : -1));
      next.element.focus();
    } else if (event.key === "Enter" || event.key === " ") {
      select(at.flows, at.element);
    } else {
      return;
    }
    event.preventDefault();
  }

  function graphView(flows) {
    const nodes = [];
    let top = 24;
    const groups = components(flows).map(layOut).map((g) => {
      const own = g.nodes().map((id) => g.node(id)).sort((a, b) => a.y - b.y);
      const group = svg("g", { transform: `translate(0 ${top})` },
        g.edges().map((e) => drawEdge(g.node(e.v), g.node(e.w), g.edge(e))), own.map((n) => (n.element = drawNode(n))));
      nodes.push(...own);
      top += g.graph().height + rowGap;
      return group;
    });
    nodes.find((n) => n.column === 1).element.setAttribute("tabindex", 0);
    return [
      html("p", { class: "legend" }, html("span", {}, "Select a node for its reasons, source and fixes. Arrow keys move, Enter opens."),
        verdicts.map((v) => [svg("svg", { width: 28, height: 8, "aria-hidden": true }, svg("path", { class: `edge ${v}`, d: "M0 4H28" })), `${marks[v]} ${v}`])),
      svg("svg", { id: "graph", role: "group", "aria-label": "Flows", viewBox: `-3 0 ${3 * nodeWidth + 2 * columnGap + 6} ${top}`, keydown: (e) => navigate(e, nodes) },
        verdicts.map((v) => svg("marker", { id: `arrow-${v}`, class: v, markerUnits: "userSpaceOnUse", markerWidth: 8, markerHeight: 10, refY: 5 }, svg("path", { d: "M0 0L8 5L0 10z" }))),
        ["Producers", "Topics", "Handlers"].map((name, i) => svg("text", { class: "caption", x: i * (nodeWidth + columnGap), y: 12 }, name)),
        groups),
    ];
  }

  // Other views

  function tableView(flows) {
    const row = (f) => {
      const button = html("button", {}, topicName(f));
      const cells = [
        [button, small(f.broker, f.messageType)], ...[f.producer, f.handler].map((e) => [endName(e), small(where(e))]),
        ...questions.map((q) => badge(f[q.key].verdict)), f.ordering.summary, f.deadLetters.summary,
      ];
      const element = html("tr", { click: () => select([f], button) }, cells.map((cell) => html("td", {}, cell)));
      drawn.push([element, [f]]);
      return element;
    };
    const headings = ["Topic", "Producer", "Handler", ...questions.map((q) => q.name), "Ordering scope", "Dead letters"];
    return html("table", {}, html("thead", {}, html("tr", {}, headings.map((h) => html("th", { scope: "col" }, h)))), html("tbody", {}, flows.map(row)));
  }

  const operationsView = () => [
    html("h3", {}, "Metrics"),
    map.metrics.map((m) => expanded(item("", [html("strong", {}, `${m.name}: `), m.exports.length > 0 ? "exported" : "not found in code"], m.exports.map(step)))),
    map.tables.length > 0 ? map.tables.map(tableFacts) : html("p", {}, "No outbox or inbox table was found."),
  ];

  const findingsView = () => (map.findings.length === 0 ? html("p", {}, "No findings.") : map.findings.map((f) =>
    item(f.optIn ? "unknown" : "unsafe", [f.message, small(where(f), f.rule, f.optIn && "opt-in")], source(f), findingBody(f))));

  function totalsCard(q) {
    const counts = verdicts.map((v) => [v, map.flows.filter((f) => f[q.key].verdict === v).length]);
    const segment = ([v, n]) => {
      const element = html("span", { class: v });
      element.style.flexGrow = n;
      return n > 0 && element;
    };
    return html("section", { class: "card" }, html("h2", {}, q.text), html("div", { class: "bar" }, counts.map(segment)),
      counts.map(([v, n]) => html("button", { class: `badge ${v}`, click: () => filterBy({ question: q.key, verdict: v }) }, `${marks[v]} ${n} ${v}`)));
  }

  // State

  const flowViews = { graph: graphView, table: tableView };
  const views = { ...flowViews, operations: operationsView, findings: findingsView };

  function matches(flow) {
    const [search, service, broker, , verdict] = filters.map((id) => $(id).value);
    return search.toLowerCase().split(/\s+/).every((word) => flow.text.includes(word)) &&
      (!service || flow.services.includes(service)) && (!broker || flow.broker === broker) &&
      (!verdict || worst([flow], asked()) === verdict);
  }

  function render() {
    const flows = map.flows.filter(matches);
    const empty = map.flows.length > 0 ? "No flow matches the filters." : "No producer or handler was found.";
    drawn = [];
    $("view").replaceChildren();
    fill($("view"), {}, [view in flowViews && flows.length === 0 ? html("p", {}, empty) : views[view](flows)]);
    $("count").textContent = view in flowViews ? `${flows.length} of ${map.flows.length} flows` : "";
    for (const control of $("filters").elements) control.disabled = !(view in flowViews);
    for (const tab of document.querySelectorAll("nav button")) tab.setAttribute("aria-current", tab.dataset.view === view);
    select([], null);
  }

  function filterBy(values) {
    for (const id of filters) $(id).value = values[id] ?? "";
    if (!(view in flowViews)) view = "graph";
    render();
  }

  // The address holds the state, so that a view can be shared.
  function saveState() {
    const state = [...filters.map((id) => [id, $(id).value]), ["view", view !== "graph" && view], ["flow", selected.length === 1 && selected[0].number]];
    try {
      history.replaceState(null, "", `#${new URLSearchParams(state.filter(([, value]) => value))}`);
    } catch {
      // A sandboxed frame has no history.
    }
  }

  function loadState() {
    const state = new URLSearchParams(location.hash.slice(1));
    for (const id of filters) $(id).value = state.get(id) ?? "";
    view = Object.hasOwn(views, state.get("view")) ? state.get("view") : "graph";
    render();
    const flow = map.flows[state.get("flow") - 1];
    if (flow) select([flow], drawn.findLast(([, own]) => own.includes(flow))?.[0]);
  }

  map.flows.forEach((f, i) => {
    const ends = [f.producer, f.handler].filter(Boolean);
    const rules = questions.flatMap((q) => f[q.key].reasons).filter((r) => r.verdict !== "safe").map((r) => [r.rule, r.code]);
    f.number = i + 1;
    f.path = map.graph.paths[i].map(String);
    f.services = ends.map((e) => e.service);
    f.text = [topicName(f), f.messageType, f.broker, ends.map((e) => [e.function, e.file, e.service]), rules].flat(2).join(" ").toLowerCase();
  });
  const options = (values) => [...new Set(values)].filter(Boolean).map((v) => new Option(v, v));
  $("service").append(...options(map.flows.flatMap((f) => f.services).sort()));
  $("broker").append(...options(map.flows.map((f) => f.broker).sort()));
  $("verdict").append(...options(verdicts));
  $("question").append(...questions.map((q) => new Option(q.name, q.key)));
  $("totals").append(...questions.map(totalsCard));

  let pending;
  $("filters").addEventListener("input", () => {
    clearTimeout(pending);
    pending = setTimeout(render, 100);
  });
  $("filters").addEventListener("submit", (event) => event.preventDefault());
  $("clear").addEventListener("click", () => filterBy({}));
  for (const tab of document.querySelectorAll("nav button")) {
    tab.addEventListener("click", () => {
      view = tab.dataset.view;
      render();
    });
  }
  addEventListener("keydown", (event) => {
    if (event.key === "Escape" && selected.length > 0) select([], opener);
    if (event.key === "/" && event.target !== $("search")) {
      event.preventDefault();
      $("search").focus();
    }
  });
  addEventListener("hashchange", loadState);
  loadState();
})();
