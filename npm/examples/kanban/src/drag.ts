// Drags a card with a mouse, a pen or a finger. The document changes only when the card is dropped.

import type { PointerEvent } from "react";

import { type Column, type Slot, moveCard } from "./board";

/** The page scrolls while the pointer is within this many pixels of its top or bottom. */
const EDGE = 60;

export function startDrag(start: PointerEvent, id: string, showTarget: (target?: Slot) => void) {
  if (start.button !== 0 || !start.isPrimary) return;
  const card = start.currentTarget.closest<HTMLElement>("[data-card]")!;
  const listeners = new AbortController();
  const { signal } = listeners;
  let pointer: { x: number; y: number } | undefined;
  const bottom = document.documentElement.scrollHeight - innerHeight;

  function draw() {
    if (signal.aborted) return;
    requestAnimationFrame(draw);
    if (!pointer) return;
    const { x, y } = pointer;
    if (y < EDGE) scrollBy(0, -10);
    else if (y > innerHeight - EDGE && scrollY < bottom) scrollBy(0, 10);
    card.classList.add("dragged");
    card.style.translate = `${x + scrollX - start.pageX}px ${y + scrollY - start.pageY}px`;
    showTarget(slotAt(x, y, id));
  }

  function end(target?: Slot) {
    listeners.abort();
    card.classList.remove("dragged");
    card.style.translate = "";
    showTarget();
    if (target) moveCard(id, target);
  }

  addEventListener("pointermove", (event) => event.isPrimary && (pointer = event), { signal });
  addEventListener("pointerup", () => end(pointer && slotAt(pointer.x, pointer.y, id)), { signal });
  addEventListener("pointercancel", () => end(), { signal });
  addEventListener("keydown", ({ key }) => key === "Escape" && end(), { signal });
  draw();
}

function slotAt(x: number, y: number, dragged: string): Slot | undefined {
  const column = document.elementFromPoint(x, y)?.closest<HTMLElement>("[data-column]");
  if (!column) return undefined;
  const next = [...column.querySelectorAll<HTMLElement>("[data-card]")].find((card) => {
    const { top, height } = card.getBoundingClientRect();
    return card.dataset.card !== dragged && y < top + height / 2;
  });
  return { column: column.dataset.column as Column, before: next?.dataset.card };
}
