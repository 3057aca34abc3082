// Nothing but types, which `types.d.ts` has. The file lets scripts pass them on.

export {};
