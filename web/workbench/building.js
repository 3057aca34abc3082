// Stands in for the workbench's script while `cargo xtask serve` builds it, and reloads the page when it is replaced.

const NOTICE = "The workbench is still building, and opens here when it is ready. The terminal shows its progress.";

const loading = globalThis.document?.getElementById("loading");
if (loading) {
  loading.textContent = NOTICE;
  setInterval(async () => {
    const response = await fetch(import.meta.url, { cache: "no-store" }).catch(() => undefined);
    if (response?.ok && !(await response.text()).includes(NOTICE)) location.reload();
  }, 1_000);
}

// The script that imports this one never starts.
export default await new Promise(() => {});
