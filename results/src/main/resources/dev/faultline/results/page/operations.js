/* The operations of the run, from the columns that OperationColumns writes. A row is an operation. */

const OK = 0, REFUSED = 1, FAIL = 2, INFO = 3;
const OUTCOMES = ["ok", "refused", "failed", "unknown"];

/** The place of the first of some rising numbers that is {@code least} or more; their count if there is none. */
function firstFrom(numbers, least) {
  let low = 0, high = numbers.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (numbers[middle] < least) low = middle + 1; else high = middle;
  }
  return low;
}

/** The place of a number among rising ones, or -1. */
function placeOf(numbers, wanted) {
  const at = firstFrom(numbers, wanted);
  return numbers[at] === wanted ? at : -1;
}

class Operations {

  constructor(buffer, names) {
    this.names = names;
    this.count = names.count;
    const bytes = new Uint8Array(buffer);
    let at = 0;
    const read = column => {
      for (let row = 0; row < column.length; row++) {
        let byte = bytes[at++], value = byte & 127, shift = 7;
        for (; byte > 127 && shift < 28; shift += 7) {
          byte = bytes[at++];
          value |= (byte & 127) << shift;
        }
        if (byte < 128) column[row] = value >>> 1 ^ -(value & 1);
        else { // Longer than what fits into an int.
          for (let scale = 2 ** 28; byte > 127; scale *= 128) {
            byte = bytes[at++];
            value += (byte & 127) * scale;
          }
          column[row] = value % 2 ? -(value + 1) / 2 : value / 2;
        }
      }
      return column;
    };
    const added = column => {
      for (let row = 1; row < column.length; row++) column[row] += column[row - 1];
      return column;
    };
    const numbers = () => read(new Int32Array(this.count));
    this.place = added(numbers());
    this.start = added(read(new Float64Array(this.count)));
    this.took = read(new Float64Array(this.count));
    this.outcome = read(new Uint8Array(this.count));
    [this.f, this.key, this.node, this.error, this.process, this.lane] = [numbers(), numbers(), numbers(), numbers(), numbers(), numbers()];
    this.text = new TextDecoder().decode(bytes.subarray(at));
    this.begins = new Uint32Array(this.count + 1);
    this.known = 0;
    this.sum();
  }

  sum() {
    const { start, took, lane, count } = this;
    let longest = 0, last = 0, lanes = 0;
    for (let row = 0; row < count; row++) {
      const time = --took[row], end = start[row] + (time > 0 ? time : 0); // 0 stands for no end.
      if (time > longest) longest = time;
      if (end > last) last = end;
      if (lane[row] >= lanes) lanes = lane[row] + 1;
    }
    Object.assign(this, { longest, last, lanes });
  }

  /** Where values begin in the text, known as far as somebody has asked. */
  valuesUntil(row) {
    for (; this.known <= row; this.known++) this.begins[this.known + 1] = this.text.indexOf("\n", this.begins[this.known]) + 1;
    return this.begins;
  }

  value(row) {
    const begins = this.valuesUntil(row);
    return this.text.slice(begins[row], begins[row + 1] - 1);
  }

  isAnswered(row) { return this.outcome[row] <= REFUSED; }

  /** When it was over for its client; of one that never ended, the end of the run. */
  end(row) { return this.took[row] < 0 ? this.last : this.start[row] + this.took[row]; }

  functionOf(row) { return this.names.functions[this.f[row]]; }
  keyOf(row) { return this.names.keys[this.key[row]]; }
  nodeOf(row) { return this.names.nodes[this.node[row]]; }
  errorOf(row) { return this.names.errors[this.error[row]]; }

  /** What was done and learnt: {@code read 713}. */
  words(row, longest = 400) {
    const text = `${this.functionOf(row)} ${this.value(row)}`.trim();
    return text.length > longest ? `${text.slice(0, longest - 1)}…` : text;
  }

  /** The first row that began at {@code time} or later. */
  from(time) { return firstFrom(this.start, time); }

  /** The rows among which are all that were under way between two times. */
  between(from, to) { return [this.from(from - this.longest), this.from(to)]; }

  rowAt(place) { return placeOf(this.place, place); }
}

/** Whether a fault may have done anything: of some it never became known. */
const acted = fault => fault.effect === "effective" || fault.effect === "pending";

/** The one operation that is chosen in all parts of the page; its place is in the address. */
const choice = {
  row: -1,
  followers: [],
  follow(follower) { this.followers.push(follower); },
  choose(row, from = null) {
    this.row = row;
    this.followers.forEach(follower => follower(row, from));
    try {
      history.replaceState(null, "", row < 0 ? location.pathname : `#op=${ops.place[row]}`);
    } catch {
      // Some browsers keep the address of a file as it is.
    }
  }
};

/** How long some thousands of operations took, evenly chosen and sorted. */
function sampleOfDurations() {
  const some = [], step = Math.max(1, Math.floor(ops.count / 5000));
  for (let row = 0; row < ops.count; row += step) if (ops.took[row] >= 0) some.push(ops.took[row]);
  return some.sort((a, b) => a - b);
}
