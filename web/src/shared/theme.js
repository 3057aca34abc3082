// The button that switches between light and dark, on the home page and in the manual.
document.getElementById("theme")?.addEventListener("click", () => {
  const { dataset } = document.documentElement;
  const isDark = dataset.theme ? dataset.theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  dataset.theme = isDark ? "light" : "dark";
  try {
    localStorage.setItem("quorate.theme", dataset.theme);
  } catch {
    // The theme then lasts for this visit.
  }
});
