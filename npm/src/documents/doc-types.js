// Only types, which are in `doc-types.d.ts`. This file lets the entry points re-export them.

export {};
