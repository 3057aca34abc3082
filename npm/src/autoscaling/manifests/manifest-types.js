// Nothing but types, which `manifest-types.d.ts` has. The file lets scripts pass them on.

export {};
