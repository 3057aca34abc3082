// Lets scripts re-export the types in `legacy-types.d.ts`.

export {};
