"use strict";
/* Helpers shared by all pages: DOM construction, formatting and data decoding. Times are in microseconds on the run's
   clock. */

const DRAWN = new Set("svg g rect line path text circle defs pattern title polygon".split(" "));

/** Creates an HTML or SVG element. Strings become text nodes, so a system's responses are never parsed as markup. */
function $(tag, props = {}, ...kids) {
  const node = DRAWN.has(tag) ? document.createElementNS("http://www.w3.org/2000/svg", tag) : document.createElement(tag);
  for (const [name, value] of Object.entries(props)) {
    if (name.startsWith("on")) node.addEventListener(name.slice(2), value);
    else if (value !== null && value !== undefined && value !== false) node.setAttribute(name, value === true ? "" : value);
  }
  node.append(...kids.flat(Infinity).filter(kid => kid !== null && kid !== undefined && kid !== false));
  return node;
}

/** Decodes the gzipped Base64 data in the element with this id, and removes the element to free its memory. */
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

/* ---------- formatting ---------- */

const count = number => Math.round(number).toLocaleString("en-US");
const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? "" : "s"}`;
const seconds = (time, digits = 3) => `${(time / 1e6).toFixed(digits)} s`;
const percent = part => part > 0 && part < .01 ? "under 1%" : part < 1 && part > .99 ? "over 99%" : `${Math.round(part * 100)}%`;
const listed = words => words.length < 2 ? words.join("") : `${words.slice(0, -1).join(", ")} and ${words.at(-1)}`;
/** Capitalizes a sentence, unless it begins with an identifier such as k3. */
const capital = text => text.replace(/^\p{Ll}(?=\p{Ll}*[ ,])/u, letter => letter.toUpperCase());

function lasting(micros) {
  if (micros < 1e3) return `${Math.round(micros)} µs`;
  if (micros < 1e4) return `${(micros / 1e3).toFixed(1)} ms`;
  if (micros < 1e6) return `${Math.round(micros / 1e3)} ms`;
  return micros < 6e7 ? `${(micros / 1e6).toFixed(1)} s` : `${(micros / 6e7).toFixed(1)} min`;
}

/**
 * The wall-clock time at the run's time zero, in microseconds since the epoch, or null if it was not recorded. clock()
 * uses it to format a time in UTC, as in node logs, and returns an empty string without it.
 */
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

/** Calls draw once host is laid out, and again whenever its width or the colour scheme changes. */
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

/* ---------- page components ---------- */

/** Creates a legend entry: a symbol and its label. */
const sign = (kind, words) => $("span", {}, $("i", { class: kind }), words);

/**
 * Records the page's render time in the data-drawn attribute. Waits a few frames, because charts are drawn one frame
 * after layout.
 */
function noteWhenDrawn(frames = 3) {
  requestAnimationFrame(() => { if (frames > 1) noteWhenDrawn(frames - 1); else document.documentElement.dataset.drawn = Math.round(performance.now()); });
}

/** Creates a copy button. Falls back to execCommand where the browser denies the Clipboard API to local files. */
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

/** Creates a table. A heading that starts with # marks a numeric column. A row with a single cell spans all columns. */
function table(heads, rows, properties = () => ({})) {
  const number = heads.map(head => head.startsWith("#"));
  return $("div", { class: "wide" }, $("table", {},
    $("thead", {}, $("tr", {}, heads.map((head, i) => $("th", { scope: "col", class: number[i] && "n" }, head.replace("#", ""))))),
    $("tbody", {}, rows.map((row, r) => $("tr", properties(r), row.map((cell, i) => $("td", { class: number[i] && "n", colspan: row.length === 1 && heads.length }, cell)))))));
}

const MARKS = {
  DIFFERENT: ["circle", "M5 7h8M5 11h8M11 4l-4 10"],
  VALID: ["circle", "M5 9.5l3 3 5.5-6.5"],
  INVALID: ["square", "M5.8 5.8l6.4 6.4M12.2 5.8l-6.4 6.4"],
  UNKNOWN: ["circle", "M6.8 7a2.3 2.3 0 1 1 3.3 2.1c-.7.4-1.1.8-1.1 1.6M9 13.2v.1"]
};

/** Shows a verdict as a word and an icon, so that it is recognizable without colour. */
function verdictMark(word) {
  const [shape, path] = MARKS[word] ?? MARKS.UNKNOWN;
  return $("span", { class: `verdict ${MARKS[word] ? word : "UNKNOWN"}` },
    $("svg", { width: 20, height: 20, viewBox: "0 0 18 18", "aria-hidden": "true" },
      shape === "square" ? $("rect", { x: .5, y: .5, width: 17, height: 17, rx: 3, fill: "currentColor" }) : $("circle", { cx: 9, cy: 9, r: 8.7, fill: "currentColor" }),
      $("path", { d: path, fill: "none", stroke: "var(--page)", "stroke-width": 2, "stroke-linecap": "round", "stroke-linejoin": "round" })),
    word);
}
