// Nothing but types, which `simulation-types.d.ts` has. The file lets scripts pass them on.

export {};
