// Trunk calls these while it loads the home page's module.

/** @returns {{ onFailure: (reason: unknown) => void }} */
export default function loader() {
  return { onFailure: (reason) => window.quorate.fail(String(reason)) };
}
