// Checks that hold for every control of a page, whatever it does.

/** The least width and height of a control on a phone, in pixels. */
const LEAST_SIZE = 24;

/**
 * Lists the visible controls that are too small for a finger, or show no more than an arrow. Axe checks the names
 * that a screen reader gets.
 * @param {import("@playwright/test").Page} page
 * @returns {Promise<string[]>}
 */
export const obstacles = (page) =>
  page.evaluate((least) => {
    const controls = document.querySelectorAll("a[href], button, input, select, textarea, summary, [role=slider]");
    const shownText = (element) => {
      const parts = [...element.childNodes].map((node) => {
        if (node instanceof Text) return node.data;
        return node instanceof HTMLElement && node.getBoundingClientRect().width > 1 ? shownText(node) : "";
      });
      return parts.join("").trim();
    };
    const isInSentence = (control) =>
      getComputedStyle(control).display === "inline" && shownText(control.parentElement) !== shownText(control);
    return [...controls].flatMap((control) => {
      // A finger can also use a control's label, or the area that `::before` adds to it.
      const before = getComputedStyle(control, "::before");
      const added = { width: parseFloat(before.width), height: parseFloat(before.height) };
      const boxes = [...[control, ...(control.labels ?? [])].map((it) => it.getBoundingClientRect()), added];
      const { width, height } = boxes[0];
      const takesPointer = getComputedStyle(control).pointerEvents !== "none";
      if (!control.checkVisibility({ visibilityProperty: true }) || width <= 1 || !takesPointer) return [];
      const name = control.ariaLabel || control.textContent.trim().slice(0, 40) || control.outerHTML.slice(0, 80);
      if (/^[←→]$/.test(shownText(control)) && control.matches("a")) return [`${name} shows only an arrow`];
      const isLarge = boxes.some((box) => Math.min(box.width, box.height) > least - 0.1);
      return isLarge || isInSentence(control) ? [] : [`${name} has ${width.toFixed(1)}×${height.toFixed(1)} pixels`];
    });
  }, LEAST_SIZE);

/**
 * Lists the buttons, labels and checkboxes that both clicks of a double click reach. The clicks are stopped at each
 * control, so that none acts.
 * @param {import("@playwright/test").Page} page
 * @returns {Promise<string[]>}
 */
export const actingTwice = (page) =>
  page.evaluate(() => {
    const clicksAt = (control) => {
      let count = 0;
      const stop = (event) => {
        count += 1;
        event.preventDefault();
        event.stopImmediatePropagation();
      };
      control.addEventListener("click", stop, true);
      for (const detail of [1, 2]) {
        control.dispatchEvent(new MouseEvent("click", { detail, bubbles: true, cancelable: true }));
      }
      control.removeEventListener("click", stop, true);
      return count;
    };
    return [...document.querySelectorAll("button, label, summary, [type=checkbox]")]
      .filter((control) => clicksAt(control) > 1)
      .map((control) => control.ariaLabel || control.textContent.trim());
  });
