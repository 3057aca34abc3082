/** The error that this package throws. A synchronous call that is rejected changes nothing. */
export class QuorateError extends Error {
  static {
    this.prototype.name = "QuorateError";
  }

  /**
   * @param {string} code The stable error code.
   * @param {string} message The description for people.
   * @param {number} [line] Where in a refused text, from 1.
   * @param {number} [column] Where in that line, from 1.
   * @param {ErrorOptions} [options] What caused it.
   */
  constructor(code, message, line, column, options) {
    super(message, options);
    this.code = code;
    if (line !== undefined) {
      this.line = line;
      this.column = column;
    }
  }

  /** @param {string} code */
  is(code) {
    return this.code === code;
  }
}
