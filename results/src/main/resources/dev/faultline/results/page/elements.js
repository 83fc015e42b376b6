"use strict";
/* Elements, words and data: what every page is made of. Times are microseconds of the run's clock. */

const DRAWN = new Set("svg g rect line path text circle defs pattern title polygon".split(" "));

/** Makes an element. Texts become text nodes, so that nothing a system answered is ever markup. */
function $(tag, props = {}, ...kids) {
  const node = DRAWN.has(tag) ? document.createElementNS("http://www.w3.org/2000/svg", tag) : document.createElement(tag);
  for (const [name, value] of Object.entries(props)) {
    if (name.startsWith("on")) node.addEventListener(name.slice(2), value);
    else if (value !== null && value !== undefined && value !== false) node.setAttribute(name, value === true ? "" : value);
  }
  node.append(...kids.flat(Infinity).filter(kid => kid !== null && kid !== undefined && kid !== false));
  return node;
}

/** Returns the bytes that the page keeps under an id, and lets go of their text. */
async function unpack(id) {
  const holder = document.getElementById(id), text = holder.textContent;
  holder.remove();
  let bytes;
  if (Uint8Array.fromBase64) {
    bytes = Uint8Array.fromBase64(text);
  } else {
    const raw = atob(text);
    bytes = new Uint8Array(raw.length);
    for (let i = 0; i < raw.length; i++) bytes[i] = raw.charCodeAt(i);
  }
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"))).arrayBuffer();
}

/* ---------- words ---------- */

const count = number => Math.round(number).toLocaleString("en-US");
const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? "" : "s"}`;
const seconds = (time, digits = 3) => `${(time / 1e6).toFixed(digits)} s`;
const percent = part => part > 0 && part < .01 ? "under 1%" : part < 1 && part > .99 ? "over 99%" : `${Math.round(part * 100)}%`;
const listed = words => words.length < 2 ? words.join("") : `${words.slice(0, -1).join(", ")} and ${words.at(-1)}`;
/** Begins a sentence with a capital letter, unless it begins with a name such as k3. */
const capital = text => text.replace(/^\p{Ll}(?=\p{Ll}*[ ,])/u, letter => letter.toUpperCase());

function lasting(micros) {
  if (micros < 1e3) return `${Math.round(micros)} µs`;
  if (micros < 1e4) return `${(micros / 1e3).toFixed(1)} ms`;
  if (micros < 1e6) return `${Math.round(micros / 1e3)} ms`;
  return micros < 6e7 ? `${(micros / 1e6).toFixed(1)} s` : `${(micros / 6e7).toFixed(1)} min`;
}

/** The clock on the wall, in UTC, as nodes log it; empty where a run did not record it. */
let zeroMicros = null;
const clock = (time, digits = 3) =>
  zeroMicros === null ? "" : new Date((zeroMicros + time) / 1e3).toISOString().slice(11, digits ? 20 + digits : 19);
const clocked = time => zeroMicros === null ? "" : ` (${clock(time)})`;

/* ---------- colours ---------- */

const COLOURS = ["page", "raised", "line", "ink", "soft", "faint", "bad", "bad-wash", "good", "unsure", "lead", "lead-wash", "fault", "fault-wash", "ok", "failed", "unknown"];
const redrawn = [];
function colours() {
  const style = getComputedStyle(document.documentElement);
  return Object.fromEntries([...COLOURS, "text"].map(name => [name, style.getPropertyValue(`--${name}`).trim()]));
}
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => redrawn.forEach(draw => draw()));
addEventListener("beforeprint", () => { document.documentElement.dataset.theme = "light"; redrawn.forEach(draw => draw()); });
addEventListener("afterprint", () => { delete document.documentElement.dataset.theme; redrawn.forEach(draw => draw()); });

/** Draws now, and whenever the width of {@code host} or the colours change. */
function drawnIn(host, draw) {
  redrawn.push(draw);
  let width = 0;
  new ResizeObserver(() => {
    if (host.clientWidth !== width) {
      width = host.clientWidth;
      requestAnimationFrame(draw);
    }
  }).observe(host);
}

/* ---------- parts of pages ---------- */

/** What a sign in a picture stands for. */
const sign = (kind, words) => $("span", {}, $("i", { class: kind }), words);

/** Notes on the page how long it took to be drawn: pictures follow a frame after their places are known. */
function noteWhenDrawn(frames = 3) {
  requestAnimationFrame(() => { if (frames > 1) noteWhenDrawn(frames - 1); else document.documentElement.dataset.drawn = Math.round(performance.now()); });
}

/** A button that copies, also where a browser gives pages from disk no clipboard. */
function copyButton(text, label = "Copy") {
  const button = $("button", { type: "button", class: "copy", onclick: async () => {
    try {
      await navigator.clipboard.writeText(text);
    } catch {
      const area = $("textarea", { style: "position:fixed;opacity:0" });
      area.value = text;
      document.body.append(area);
      area.select();
      document.execCommand("copy");
      area.remove();
      button.focus();
    }
    button.textContent = "Copied";
    setTimeout(() => { button.textContent = label; }, 1500);
  } }, label);
  return button;
}

const command = (label, text) =>
  $("div", { class: "command" }, $("span", {}, label), $("code", { tabindex: 0 }, text), copyButton(text));

const section = (id, title, note, ...kids) =>
  $("section", { id, "aria-labelledby": `${id}-title` },
    $("div", { class: "head" }, $("h2", { id: `${id}-title` }, title), note && $("p", {}, note)), kids);

/** A table; columns whose head begins with {@code #} hold numbers. A row of one cell is as wide as all. */
function table(heads, rows, properties = () => ({})) {
  const number = heads.map(head => head.startsWith("#"));
  return $("div", { class: "wide" }, $("table", {},
    $("thead", {}, $("tr", {}, heads.map((head, i) => $("th", { scope: "col", class: number[i] && "n" }, head.replace("#", ""))))),
    $("tbody", {}, rows.map((row, r) => $("tr", properties(r), row.map((cell, i) => $("td", { class: number[i] && "n", colspan: row.length === 1 && heads.length }, cell)))))));
}

const MARKS = {
  VALID: ["circle", "M5 9.5l3 3 5.5-6.5"],
  INVALID: ["square", "M5.8 5.8l6.4 6.4M12.2 5.8l-6.4 6.4"],
  UNKNOWN: ["circle", "M6.8 7a2.3 2.3 0 1 1 3.3 2.1c-.7.4-1.1.8-1.1 1.6M9 13.2v.1"]
};

/** A verdict as a word and a shape, so that no colour is needed to tell it. */
function verdictMark(word) {
  const [shape, path] = MARKS[word] ?? MARKS.UNKNOWN;
  return $("span", { class: `verdict ${MARKS[word] ? word : "UNKNOWN"}` },
    $("svg", { width: 20, height: 20, viewBox: "0 0 18 18", "aria-hidden": "true" },
      shape === "square" ? $("rect", { x: .5, y: .5, width: 17, height: 17, rx: 3, fill: "currentColor" }) : $("circle", { cx: 9, cy: 9, r: 8.7, fill: "currentColor" }),
      $("path", { d: path, fill: "none", stroke: "var(--page)", "stroke-width": 2, "stroke-linecap": "round", "stroke-linejoin": "round" })),
    word);
}
