// The Copy buttons of the home page and of the page of documents. Both pages inline this script.
// A button copies the visible code of the nearest element of the class `listing`, without any output.
for (const button of document.querySelectorAll(".listing .copy")) {
  button.addEventListener("click", async () => {
    const blocks = button.closest(".listing")?.querySelectorAll("code") ?? [];
    const code = [...blocks].find((block) => block.getClientRects().length > 0);
    if (!code) return;
    try {
      await navigator.clipboard.writeText(code.textContent);
      button.textContent = "Copied";
      setTimeout(() => (button.textContent = "Copy"), 2_000);
    } catch {
      getSelection()?.selectAllChildren(code);
    }
  });
}
