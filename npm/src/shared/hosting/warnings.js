// Limits the warnings of a host, so that a lasting problem does not flood the log.

/** The least time between two warnings about one subject, in milliseconds. */
const PAUSE = 60_000;

/**
 * Returns a function that passes on at most one warning a minute for each subject, which by default is the text.
 *
 * @param {(text: string) => void} warn
 * @returns {(text: string, subject?: string) => void}
 */
export function throttled(warn) {
  /** When each subject was last reported, oldest first. @type {Map<string, number>} */
  const reported = new Map();
  return (text, subject = text) => {
    const now = performance.now();
    for (const [earlier, time] of reported) {
      if (now - time < PAUSE) break;
      reported.delete(earlier);
    }
    if (reported.has(subject)) return;
    reported.set(subject, now);
    warn(text);
  };
}
