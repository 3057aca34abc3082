// Only types, which are in `standalone-types.d.ts`. This file lets declarations import them.

export {};
