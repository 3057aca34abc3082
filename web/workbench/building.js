// Stands in for the workbench's script while `cargo xtask serve` builds it, and reloads the page when it is replaced.

const NOTICE = "The workbench is still building, and opens here when it is ready. The terminal shows its progress.";

const loading = globalThis.document?.getElementById("loading");
if (loading) {
  loading.textContent = NOTICE;
  // Polling must end before the reload, or the next poll would start a slow reload again.
  let script = NOTICE;
  while (script.includes(NOTICE)) {
    await new Promise((resolve) => setTimeout(resolve, 1_000));
    script = await fetch(import.meta.url, { cache: "no-store" })
      .then((response) => (response.ok ? response.text() : NOTICE))
      .catch(() => NOTICE);
  }
  location.reload();
}

// The script that imports this one never starts.
export default await new Promise(() => {});
