/* The run's operations, decoded from the columnar format that OperationColumns writes. Each row is one operation. */

const OK = 0, REFUSED = 1, FAIL = 2, INFO = 3;
const OUTCOMES = ["ok", "refused", "failed", "unknown"];

/** Binary search: returns the index of the first sorted number that is >= least, or the length if there is none. */
function firstFrom(numbers, least) {
  let low = 0, high = numbers.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (numbers[middle] < least) low = middle + 1; else high = middle;
  }
  return low;
}

/** Returns the index of a number in a sorted array, or -1. */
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
        else { // The varint may not fit in 32 bits.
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
      const time = --took[row], end = start[row] + (time > 0 ? time : 0); // A stored 0 becomes -1: never completed.
      if (time > longest) longest = time;
      if (end > last) last = end;
      if (lane[row] >= lanes) lanes = lane[row] + 1;
    }
    Object.assign(this, { longest, last, lanes });
  }

  /** Returns the start offset of each row's value in the text. The offsets are computed lazily, up to the given row. */
  valuesUntil(row) {
    for (; this.known <= row; this.known++) this.begins[this.known + 1] = this.text.indexOf("\n", this.begins[this.known]) + 1;
    return this.begins;
  }

  value(row) {
    const begins = this.valuesUntil(row);
    return this.text.slice(begins[row], begins[row + 1] - 1);
  }

  isAnswered(row) { return this.outcome[row] <= REFUSED; }

  /** Returns the completion time of an operation, or the end of the run if it never completed. */
  end(row) { return this.took[row] < 0 ? this.last : this.start[row] + this.took[row]; }

  functionOf(row) { return this.names.functions[this.f[row]]; }
  keyOf(row) { return this.names.keys[this.key[row]]; }
  nodeOf(row) { return this.names.nodes[this.node[row]]; }
  errorOf(row) { return this.names.errors[this.error[row]]; }

  /** Returns the operation's function and value, such as "read 713", truncated to the given length. */
  words(row, longest = 400) {
    const text = `${this.functionOf(row)} ${this.value(row)}`.trim();
    return text.length > longest ? `${text.slice(0, longest - 1)}…` : text;
  }

  /** Returns the first row that started at or after the given time. */
  from(time) { return firstFrom(this.start, time); }

  /** Returns a row range [low, high) that includes every operation in progress between two times, and maybe others. */
  between(from, to) { return [this.from(from - this.longest), this.from(to)]; }

  rowAt(place) { return placeOf(this.place, place); }
}

/** Whether a fault took effect, or may have: the effect of a "pending" fault was never determined. */
const acted = fault => fault.effect === "effective" || fault.effect === "pending";

/** Names a leader's term after the given words. Some systems have no terms. */
const termOf = (lead, words) => lead.term == null ? "" : `${words} term ${lead.term}`;

/** The selected operation, shared by all sections of the page. Its index is kept in the URL fragment. */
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
      // Some browsers do not allow changing a file: URL.
    }
  }
};

/** Returns the sorted latencies of an evenly spaced sample of up to about 10,000 operations. */
function sampleOfDurations() {
  const some = [], step = Math.max(1, Math.floor(ops.count / 5000));
  for (let row = 0; row < ops.count; row += step) if (ops.took[row] >= 0) some.push(ops.took[row]);
  return some.sort((a, b) => a - b);
}
