// One card. Its snapshot keeps its identity until the card changes, so `memo` skips all other cards.

import type { Snapshot } from "quorate";
import { useTextarea } from "quorate/react";
import { type KeyboardEvent, memo } from "react";

import { type Card, type Slot, cards, deleteCard, nudgeCard, toggleVote } from "./board";
import { startDrag } from "./drag";
import { useKeptFocus } from "./focus";
import { Avatar, Icon } from "./icons";
import { me, showFocus, useOthers } from "./sync";

const ARROWS: Record<string, [right: number, down: number]> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
};

interface Props {
  id: string;
  card: Snapshot<Card>;
  /** Whether a dragged card would land before this one. */
  isTarget: boolean;
  onDrag: (target?: Slot) => void;
}

export const CardView = memo(function CardView({ id, card: { votes = [] }, isTarget, onDrag }: Props) {
  const title = useTextarea(cards.map(id).text("title"), { undo: false });
  const notes = useTextarea(cards.map(id).text("notes"), { undo: false });
  const ref = useKeptFocus(id);

  function onKeyDown(event: KeyboardEvent) {
    if (!ARROWS[event.key]) return;
    event.preventDefault();
    nudgeCard(id, ...ARROWS[event.key]);
  }

  return (
    <li
      ref={ref}
      className="card"
      data-card={id}
      data-target={isTarget}
      onFocus={() => showFocus(id)}
      onBlur={() => showFocus()}
    >
      <textarea ref={title} name="title" aria-label="Title" placeholder="Untitled" />
      <button
        name="move"
        aria-label="Move"
        title="Drag, or press the arrow keys"
        onKeyDown={onKeyDown}
        onPointerDown={(event) => startDrag(event, id, onDrag)}
      >
        <Icon name="grip" />
      </button>
      <textarea ref={notes} name="notes" aria-label="Notes" placeholder="Add notes" />
      <footer>
        <button
          name="vote"
          aria-label={`Vote (${votes.length})`}
          aria-pressed={votes.includes(me.id)}
          onClick={() => toggleVote(id, me.id)}
        >
          <Icon name="up" /> {votes.length}
        </button>
        <Visitors card={id} />
        <button name="delete" aria-label="Delete" title="Delete" onClick={() => deleteCard(id)}>
          <Icon name="trash" />
        </button>
      </footer>
    </li>
  );
});

function Visitors({ card }: { card: string }) {
  return useOthers().map(([id, user]) => user.card === card && <Avatar key={id} user={user} />);
}
