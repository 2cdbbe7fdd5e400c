// Reads the data of a page: texts, then columns of integers, compressed with deflate and in base 64. PackedTable.cs writes it.
async function unpack(id) {
  const text = atob(document.getElementById(id).textContent);
  const packed = new Uint8Array(text.length);
  for (let n = 0; n < text.length; n++) packed[n] = text.charCodeAt(n);
  const inflated = new Blob([packed]).stream().pipeThrough(new DecompressionStream('deflate'));
  const bytes = new Uint8Array(await new Response(inflated).arrayBuffer());
  const textsEnd = bytes.indexOf(0);
  const texts = new TextDecoder().decode(bytes.subarray(0, textsEnd)).split('\n');
  return { texts, columns: readColumns(bytes, textsEnd + 1) };
}

// Each number is the difference to the previous one, with seven bits in a byte and the sign in the lowest bit. Times in microseconds need more than 32 bits.
function readColumns(bytes, at) {
  const columns = [];
  const next = () => {
    let number = 0;
    let weight = 1;
    for (; bytes[at] >= 128; weight *= 128) number += (bytes[at++] - 128) * weight;
    number += bytes[at++] * weight;
    return number % 2 === 0 ? number / 2 : -(number + 1) / 2;
  };
  while (at < bytes.length) {
    const column = new Float64Array(next());
    let last = 0;
    for (let row = 0; row < column.length; row++) column[row] = last += next();
    columns.push(column);
  }
  return columns;
}

// The number of items that are not after a moment. They must be sorted by their time.
function upTo(items, moment, timeOf = time => time) {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (timeOf(items[middle]) <= moment) low = middle + 1; else high = middle;
  }
  return low;
}
