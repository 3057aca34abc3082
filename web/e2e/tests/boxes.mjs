// Where things lie on the page: controls by their elements, and what is written on a canvas by what the canvas was
// told to write, since a picture has no elements.

/** Keeps every line of text that is written on a canvas until the canvas is cleared. To be called before `goto`. */
export async function keepText(page) {
  await page.addInitScript(() => {
    const context = CanvasRenderingContext2D.prototype;
    const { clearRect, fillText } = context;
    const written = new WeakMap();
    context.clearRect = function (...box) {
      written.set(this.canvas, []);
      return clearRect.apply(this, box);
    };
    context.fillText = function (text, x, y, ...rest) {
      const size = this.measureText(text);
      const { a, b, d, e, f } = this.getTransform();
      written.get(this.canvas)?.push({
        text,
        turned: b !== 0,
        left: (a * (x - size.actualBoundingBoxLeft) + e) / devicePixelRatio,
        right: (a * (x + size.actualBoundingBoxRight) + e) / devicePixelRatio,
        top: (d * (y - size.actualBoundingBoxAscent) + f) / devicePixelRatio,
        bottom: (d * (y + size.actualBoundingBoxDescent) + f) / devicePixelRatio,
      });
      return fillText.call(this, text, x, y, ...rest);
    };
    window.writtenOn = (canvas) => {
      const { left, top } = canvas.getBoundingClientRect();
      const place = (line) => ({
        ...line,
        left: line.left + left,
        right: line.right + left,
        top: line.top + top,
        bottom: line.bottom + top,
      });
      return (written.get(canvas) ?? []).map(place);
    };
  });
}

/** The lines on a canvas, in pixels of the page. */
export const linesOn = (canvas) => canvas.evaluate((element) => window.writtenOn(element));

/** The boxes of all elements that a locator finds, with their names. */
export const boxesOf = (locator) =>
  locator.evaluateAll((all) =>
    all.map((element) => {
      const { left, right, top, bottom } = element.getBoundingClientRect();
      return { text: element.ariaLabel ?? element.textContent, left, right, top, bottom };
    }),
  );

/** Whether two boxes share more than a rounded pixel. */
export const overlap = (a, b) =>
  Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1 &&
  Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1;

/** Whether a box reaches more than a pixel into the circle that fills another box. */
export function overlapsCircle(box, round) {
  const [x, y] = [(round.left + round.right) / 2, (round.top + round.bottom) / 2];
  const [dx, dy] = [Math.max(box.left - x, x - box.right, 0), Math.max(box.top - y, y - box.bottom, 0)];
  return Math.hypot(dx, dy) < (round.right - round.left) / 2 - 1;
}

/** Whether two circles, each filling its box, share more than a pixel. */
export function circlesOverlap(a, b) {
  const apart = Math.hypot(a.left + a.right - b.left - b.right, a.top + a.bottom - b.top - b.bottom) / 2;
  return apart < (a.right - a.left + b.right - b.left) / 2 - 1;
}

/** All pairs of a list for which `isBad`, in words. */
export const pairs = (list, isBad) =>
  list.flatMap((a, i) =>
    list.slice(i + 1).flatMap((b) => (isBad(a, b) ? [`${a.text} lies on ${b.text}`] : [])),
  );

/**
 * The controls within `root` that a pointer cannot reach, and what lies there instead: each is tried in its middle and
 * near its corners. What its own box scrolls out of sight is no fault of the layout, unless `whole` is asked for.
 */
export const covered = (root, { whole = false } = {}) =>
  root.evaluate((root, whole) => {
    const clip = (element) => {
      let { left, right, top, bottom } = element.getBoundingClientRect();
      for (let box = element.parentElement; box; box = box.parentElement) {
        if (getComputedStyle(box).overflow === "visible") continue;
        const edge = box.getBoundingClientRect();
        [left, right] = [Math.max(left, edge.left), Math.min(right, edge.right)];
        [top, bottom] = [Math.max(top, edge.top), Math.min(bottom, edge.bottom)];
      }
      return { left, right, top, bottom };
    };
    const words = (element) => element.ariaLabel || element.textContent.trim() || element.tagName;
    const faults = [];
    // The buttons of messages are for the keyboard: they let the pointer through, and lie wherever their message is.
    for (const control of root.querySelectorAll("button:not(.message-hit), input, select")) {
      if (!control.checkVisibility({ visibilityProperty: true })) continue;
      const box = whole ? control.getBoundingClientRect() : clip(control);
      if (box.right - box.left < 8 || box.bottom - box.top < 8) continue;
      // The points must lie within the rounded corners, also those of a circle or a pill.
      const { borderRadius } = getComputedStyle(control);
      const inset = (size) =>
        borderRadius.includes("%") ? 4 + 0.15 * size : Math.max(4, 0.4 * Math.min(parseFloat(borderRadius), size / 2));
      const [x, y] = [inset(box.right - box.left), inset(box.bottom - box.top)];
      const points = [[(box.left + box.right) / 2, (box.top + box.bottom) / 2]];
      for (const px of [box.left + x, box.right - x]) points.push([px, box.top + y], [px, box.bottom - y]);
      for (const [px, py] of points) {
        // The browser rounds a point in the last pixel to one outside the window.
        if (py < 0 || py > innerHeight - 1) continue;
        const found = document.elementFromPoint(px, py);
        if (found && (control.contains(found) || found.contains(control.labels?.[0] ?? null))) continue;
        // A bar that sticks to the window lets the page scroll under it.
        const bar = found?.closest(".timeline");
        if (bar && !bar.contains(control) && getComputedStyle(bar).position === "sticky") continue;
        faults.push(`${found ? words(found).slice(0, 40) : "the edge of the window"} covers ${words(control)}`);
        break;
      }
    }
    return faults;
  }, whole);

/** The box of each line of visible text within an element, without the space above and below its letters. */
export const textLinesOf = (root, ignored) =>
  root.evaluate((root, ignored) => {
    const lines = [];
    const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
    for (let node = walker.nextNode(); node; node = walker.nextNode()) {
      const parent = node.parentElement;
      if (!node.data.trim() || parent.closest(ignored) || !parent.checkVisibility({ opacityProperty: true })) continue;
      const range = document.createRange();
      range.selectNode(node);
      for (const { left, right, top, bottom, height } of range.getClientRects()) {
        lines.push({ text: node.data, left, right, top: top + height / 8, bottom: bottom - height / 8 });
      }
    }
    return lines;
  }, ignored);
