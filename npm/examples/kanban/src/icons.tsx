// Icons and avatars.

import type { User } from "./board";

const PATHS = {
  grip: "M6 4h0M10 4h0M6 8h0M10 8h0M6 12h0M10 12h0",
  up: "M8 13V3M4 7l4-4 4 4",
  trash: "M3 4.5h10M6.5 2.5h3M4.5 4.5l.5 9h6l.5-9",
  undo: "M6 3 3 6l3 3M3 6h6.5a3.5 3.5 0 0 1 0 7H7",
  redo: "m10 3 3 3-3 3M13 6H6.5a3.5 3.5 0 0 0 0 7H9",
};

export function Icon({ name }: { name: keyof typeof PATHS }) {
  return (
    <svg viewBox="0 0 16 16" strokeWidth={name === "grip" ? 2.2 : 1.5} aria-hidden>
      <path d={PATHS[name]} />
    </svg>
  );
}

export function Avatar({ user: { name, hue } }: { user: User }) {
  return (
    <span
      className="avatar"
      role="img"
      aria-label={name}
      title={name}
      style={{ background: `oklch(0.52 0.14 ${hue})` }}
    >
      {[...name][0]}
    </span>
  );
}
