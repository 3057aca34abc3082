// Keeps typed text that is not part of the page's value yet: the last keys, and an item that was not added.

const KEY = "quorate.devices.drafts";

const fields = () =>
  /** @type {(HTMLInputElement | HTMLTextAreaElement)[]} */ ([
    ...document.querySelectorAll("#demo :is(textarea, input:not([type]))"),
  ]);

/** The text in which an input method is composing, and its contents before that. */
let composing = /** @type {{ field: HTMLTextAreaElement, before: string } | undefined} */ (undefined);
addEventListener("compositionstart", ({ target }) => {
  composing = target instanceof HTMLTextAreaElement ? { field: target, before: target.value } : undefined;
});
addEventListener("compositionend", () => (composing = undefined));

/** Makes the page merge a composed word with the edits that have arrived since. Returns the field if it could not. */
function endComposition() {
  if (!composing) return undefined;
  const { field, before } = composing;
  const [composed, isBehind] = [field.value, field.previousElementSibling?.textContent !== before];
  field.dispatchEvent(new CompositionEvent("compositionend", { bubbles: true }));
  return isBehind && field.value === composed ? field : undefined;
}

/** @param {string} value The page's value, to which the drafts belong. */
export function storeDrafts(value) {
  // Restoring a field that lacks some edits would delete those.
  const behind = endComposition();
  const texts = fields().map((field) => (field === behind ? null : field.value));
  try {
    sessionStorage.setItem(KEY, JSON.stringify({ value, texts }));
  } catch {
    // Without storage, only the address survives.
  }
}

/** Types the stored drafts again, if they belong to this value. @param {string} value */
export function restoreDrafts(value) {
  let stored;
  try {
    stored = JSON.parse(sessionStorage.getItem(KEY) ?? "");
    sessionStorage.removeItem(KEY);
  } catch {
    return;
  }
  if (stored.value !== value) return;
  for (const [index, field] of fields().entries()) {
    const text = stored.texts[index];
    // Without a value the script starts again, so the note differs although it has no typed text.
    const isScripted = value === "" && field instanceof HTMLTextAreaElement;
    if (typeof text !== "string" || text === field.value || isScripted) continue;
    field.value = text;
    field.dispatchEvent(new Event("input", { bubbles: true }));
  }
}
