// Finds the controls that are too small for a finger.

/**
 * Returns each visible control whose target is narrower or lower than 24 pixels. A label is part of its field's target.
 * A link in a sentence has the height of its line, so it is exempt.
 *
 * @param {import("@playwright/test").Page} page
 * @returns {Promise<string[]>}
 */
export function smallControls(page) {
  return page.locator("a, button, input, select, textarea, summary").evaluateAll((controls) =>
    controls.flatMap((control) => {
      const boxes = [control, control.closest("label") ?? control].map((it) => it.getBoundingClientRect());
      const { width, height } = boxes.find((it) => Math.min(it.width, it.height) >= 23.99) ?? boxes[1];
      const isInText = control.matches("a") && getComputedStyle(control).display === "inline";
      if (!control.checkVisibility() || isInText || Math.min(width, height) >= 23.99) return [];
      return [`${width.toFixed(1)} × ${height.toFixed(1)}: ${control.outerHTML.slice(0, 120)}`];
    }),
  );
}
