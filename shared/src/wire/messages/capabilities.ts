/**
 * Protocol 4 wants these flags in every client's hello. A server takes a hello without `takesLifetimes` for a direct
 * bot's or an outdated one. Only servers of 0.9.0 read `patchesLists`.
 */
export const CLIENT_CAPABILITIES = { takesLifetimes: true, patchesLists: true } as const
