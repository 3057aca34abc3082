// Nothing but types, which `policy-types.d.ts` has. The file lets scripts pass them on.

export {};
