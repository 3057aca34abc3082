// Makes tables rectangular, so that prosemirror-tables finds nothing to repair.

import { Box } from "./boxes.js";
import { at } from "./data.js";
import { isCell } from "./lines.js";

/** How many slots a table may have for each stored row and cell. A few wide rows must not cause millions of fillers. */
const SLOTS_PER_NODE = 100;

/** Whether a row was deleted, and has only the blank cells of a concurrently added column. @param {Box} row */
export function isDeletedRow(row, /** @type {Box[]} */ cells) {
  if (row.node.type.spec.tableRole !== "row" || row.hasOpeningFence) return false;
  const isBlank = (/** @type {Box} */ { node }) => node.isTextblock && node.childCount === 0;
  return cells.every((cell) => cell.hasOpeningFence && cell.children.every(isBlank));
}

/** @param {Box} table */
export function hasRevived({ children }) {
  return children.some((row) => row.isRevived || row.children.some((cell) => cell.isRevived));
}

/**
 * Gives stray text in a deleted column that column back, with blank cells in the other rows. No cell then changes or
 * moves under another heading.
 *
 * @param {Box[]} rows
 */
export function reviveColumns(rows) {
  if (!rows.some((row) => row.children.some(isStray))) return rows;
  /** @type {number[]} */
  const freeFrom = [];
  // A cell's `start` counts the stored columns before it.
  const placed = rows.map((row, number) => {
    let column = 0;
    const cells = row.children.map((cell) => {
      while ((freeFrom[column] ?? 0) > number) column++;
      const start = column;
      const { colspan = 1, rowspan = 1 } = cell.node.attrs;
      while (!isStray(cell) && column < start + colspan) freeFrom[column++] = number + rowspan;
      return { cell, start };
    });
    return { row, cells, width: column, strays: cells.filter(({ cell }) => isStray(cell)).map(({ start }) => start) };
  });
  const columns = [...new Set(placed.flatMap(({ row, strays }) => (row.hasOpeningFence ? strays : [])))];
  return placed.map(({ row, cells, width, strays }) => {
    if (isStray(row)) return row.fitted({ isRevived: true });
    const blank = row.node.type.contentMatch.defaultType?.createAndFill();
    if (!blank || !isCell(blank)) return row;
    const missing = columns.filter((start) => start <= width && !strays.includes(start));
    const all = [...missing.map((start) => ({ cell: Box.filler(blank), start })), ...cells]
      .sort((one, other) => one.start - other.start)
      .map(({ cell }) => (isStray(cell) || cell.node === blank ? cell.fitted({ isRevived: true }) : cell));
    const widened = row.withChildren(all);
    // If an edit stored a deleted row without its stray cell, that cell would then revive a column.
    if (!row.hasOpeningFence && strays.length > 0) widened.isRevived = true;
    return row.node.type.validContent(widened.node.content) ? widened : row;
  });
}

/** Whether a row or cell exists only to hold stray text. @param {Box} box */
function isStray({ stored, first }) {
  return !stored && first?.markers.at(-1)?.kind === "end";
}

/**
 * Shortens spans that collide or leave the table, and pads short rows on the right. Returns `undefined` if the rows
 * cannot be shown as a table.
 *
 * @param {Box[]} rows
 */
export function fitRows(rows) {
  const slotsMax = SLOTS_PER_NODE * rows.reduce((sum, row) => sum + 1 + row.children.length, 0);
  /** For each column, the first row that no cell covers yet. @type {number[]} */
  const freeFrom = [];
  const placed = [];
  for (const [number, row] of rows.entries()) {
    const isTaken = (/** @type {number} */ column) => (freeFrom[column] ?? 0) > number;
    let column = 0;
    const cells = row.children.map((cell) => {
      const { colspan = 1, rowspan = 1 } = cell.node.attrs;
      const height = Math.min(rowspan, rows.length - number);
      while (isTaken(column)) column++;
      let width = 0;
      for (; width < colspan && !isTaken(column); width++) freeFrom[column++] = number + height;
      return width === colspan && height === rowspan ? cell : resize(cell, width, height);
    });
    if (freeFrom.length * rows.length > slotsMax) return undefined;
    placed.push({ row, cells, width: freeFrom.filter((free) => free > number).length });
  }
  if (freeFrom.length === 0) return undefined;
  return placed.map(({ row, cells, width }) => {
    const type = cells.at(-1)?.node.type ?? row.node.type.contentMatch.defaultType;
    const needsPadding = width < freeFrom.length && type && isCell({ type }) && !type.hasRequiredAttrs();
    const blank = needsPadding && type.createAndFill();
    if (blank) for (let column = width; column < freeFrom.length; column++) cells.push(Box.filler(blank));
    if (cells.every((cell, index) => cell === at(row.children, index))) return row;
    const padded = row.withChildren(cells);
    return row.node.type.validContent(padded.node.content) ? padded : row;
  });
}

/** @param {Box} cell @param {number} colspan @param {number} rowspan */
function resize(cell, colspan, rowspan) {
  const { type, attrs, content, marks } = cell.node;
  const colwidth = attrs.colwidth?.slice(0, colspan);
  return cell.fitted({ node: type.create({ ...attrs, colspan, rowspan, colwidth }, content, marks) });
}
