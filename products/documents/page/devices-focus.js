// Keeps the keyboard's place when its control disappears, as the button of a deleted row does.

const CONTROLS = "button, input, select, textarea, [tabindex]";

/** The control with the keyboard's focus, and its place. @type {{ control: Element, area: Element, index: number }=} */
let last;

/** @param {Element} area */
const controlsOf = (area) =>
  /** @type {HTMLElement[]} */ ([...area.querySelectorAll(CONTROLS)]).filter((it) => it.checkVisibility());

/** Moves a lost focus to the control that now has its place. @param {Element} root */
export function keepFocus(root) {
  root.addEventListener("focusin", ({ target }) => {
    const control = /** @type {HTMLElement} */ (target);
    const area = control.closest(".screen, #demo, #inside, #report");
    // After a tap, focusing a field would open the phone's keyboard.
    const isByKeyboard = control.matches(":focus-visible");
    last = area && isByKeyboard ? { control, area, index: controlsOf(area).indexOf(control) } : undefined;
  });
  addEventListener("pointerdown", () => (last = undefined));
  new MutationObserver(restore).observe(root, { subtree: true, childList: true, attributeFilter: ["hidden"] });
}

function restore() {
  if (!last || last.control.checkVisibility()) return;
  const { control, area, index } = last;
  last = undefined;
  if (document.activeElement !== document.body && document.activeElement !== control) return;
  const controls = controlsOf(area);
  (controls[index] ?? controls.at(-1))?.focus();
}
