/**
 * A request to a tag server has failed. A write had no effect, unless `code` is `too_few_copies` or `unknown_outcome`.
 */
export class TagError extends Error {
  /** @type {string | undefined} With `too_few_copies`: the token of the write. */
  token;

  static {
    this.prototype.name = "TagError";
  }

  /**
   * @param {string} code One of the server's codes, or `unavailable` if no node answered.
   * @param {string} message
   * @param {ErrorOptions} [options]
   */
  constructor(code, message, options) {
    super(message, options);
    this.code = code;
  }
}
