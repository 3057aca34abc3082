// The columns of the board.

import { useSnapshot } from "quorate/react";
import { useState } from "react";

import { COLUMNS, type Column, type Slot, addCard, cards, cardsIn } from "./board";
import { CardView } from "./Card";
import { Header } from "./Header";

const TITLES: Record<Column, string> = { todo: "To do", doing: "In progress", done: "Done" };

export function App() {
  const all = useSnapshot(cards);
  const [target, setTarget] = useState<Slot>();
  return (
    <>
      <Header />
      <main>
        {COLUMNS.map((column) => {
          const own = cardsIn(column, all);
          return (
            <section key={column} data-column={column} aria-label={TITLES[column]}>
              <h2>
                {TITLES[column]} <small>{own.length}</small>
              </h2>
              <ol data-target={target?.column === column && !target.before}>
                {own.map(({ id, card }) => (
                  <CardView key={id} id={id} card={card} isTarget={target?.before === id} onDrag={setTarget} />
                ))}
              </ol>
              <NewCard column={column} />
            </section>
          );
        })}
      </main>
    </>
  );
}

function NewCard({ column }: { column: Column }) {
  const [title, setTitle] = useState("");
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        if (title.trim()) addCard(column, title.trim());
        setTitle("");
      }}
    >
      <input
        aria-label="Add a card"
        placeholder="+ Add a card"
        value={title}
        onChange={(event) => setTitle(event.target.value)}
      />
    </form>
  );
}
