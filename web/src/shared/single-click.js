// Makes a double click act once. Its first click can move or relabel the controls, so the second would press another.
// Further quick clicks count, as on a zoom button.
// Selecting a word by a double click does not depend on this event.
addEventListener(
  "click",
  (event) => {
    if (event.detail !== 2) return;
    event.preventDefault();
    event.stopImmediatePropagation();
  },
  { capture: true },
);
