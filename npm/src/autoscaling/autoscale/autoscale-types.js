// Nothing but types, which `autoscale-types.d.ts` has. The file lets scripts pass them on.

export {};
