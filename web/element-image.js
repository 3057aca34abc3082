// Turns a part of the page that is made of elements into a PNG.

/**
 * Draws an element as it looks now, with the page's inline style sheets.
 * @param {HTMLElement} element
 * @returns {Promise<Blob>}
 */
export async function imageOf(element) {
  const { width, height } = element.getBoundingClientRect();
  const svg = new XMLSerializer().serializeToString(framed(element, width, height));
  // An object URL would taint the canvas.
  const image = new Image();
  image.src = `data:image/svg+xml,${encodeURIComponent(svg)}`;
  await image.decode();
  const canvas = new OffscreenCanvas(width * devicePixelRatio, height * devicePixelRatio);
  canvas.getContext("2d")?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas.convertToBlob();
}

/**
 * Returns an SVG document that contains a copy of the element.
 * @param {HTMLElement} element
 * @param {number} width
 * @param {number} height
 */
function framed(element, width, height) {
  const create = (/** @type {string} */ name) => document.createElementNS("http://www.w3.org/2000/svg", name);
  const [svg, frame] = ["svg", "foreignObject"].map(create);
  for (const part of [svg, frame]) {
    part.setAttribute("width", String(width));
    part.setAttribute("height", String(height));
  }
  const root = getComputedStyle(document.documentElement);
  svg.setAttribute("style", `font-size:${root.fontSize};color-scheme:${root.colorScheme}`);

  const { font, color, backgroundColor } = getComputedStyle(document.body);
  const body = document.createElement("div");
  Object.assign(body.style, { font, color, backgroundColor, display: "grid", height: `${height}px` });
  body.append(...[...document.querySelectorAll("style"), element].map((part) => part.cloneNode(true)));
  // A copy has a field's attributes, but not its current value.
  const fields = element.querySelectorAll("input");
  body.querySelectorAll("input").forEach((copy, at) => copy.setAttribute("value", fields[at].value));
  frame.append(body);
  svg.append(frame);
  return svg;
}
