// `bundle.js` replaces this file with the library's code, so that the package needs neither a dependency nor a bundler.

export { parse, stringify } from "devalue";
