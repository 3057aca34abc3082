// The types are in `advice-types.d.ts`. This file lets scripts re-export them.

export {};
