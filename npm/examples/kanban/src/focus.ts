// React mounts a card again when it changes column. This carries the focus and the selection over, so that you can go
// on typing while someone else moves the card.

import { useLayoutEffect, useRef } from "react";

let kept: { id: string; field: HTMLTextAreaElement | HTMLButtonElement } | undefined;

export function useKeptFocus(id: string) {
  const ref = useRef<HTMLLIElement>(null);
  useLayoutEffect(() => {
    const card = ref.current!;
    if (kept?.id === id) {
      const old = kept.field;
      const field = card.querySelector<HTMLElement>(`[name=${old.name}]`)!;
      field.focus();
      if (field instanceof HTMLTextAreaElement && old instanceof HTMLTextAreaElement) {
        field.setSelectionRange(old.selectionStart, old.selectionEnd, old.selectionDirection);
      }
    }
    return () => {
      if (!card.contains(document.activeElement)) return;
      kept = { id, field: document.activeElement as HTMLTextAreaElement | HTMLButtonElement };
      queueMicrotask(() => (kept = undefined));
    };
  }, [id]);
  return ref;
}
