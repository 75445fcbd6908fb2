/**
 * Every client and server can do all of this. But the previous release still reads these flags, and leaves out a feature
 * whose flag is missing. So they are sent, and a shard that proxies a hello passes them on.
 */
export const CLIENT_CAPABILITIES = {
  holdsInputs: true,
  countsOn: true,
  countsWarnings: true,
  takesPriors: true,
  takesPieces: true,
  takesRests: true,
  takesGroups: true,
  takesMissed: true,
  resendsInputs: true,
  drawsCarried: true,
  takesLifetimes: true,
  followsQueries: true,
  maySwitch: true,
} as const

/** For a player's welcome. */
export const SERVER_CAPABILITIES = { takesOrigins: true, sendsLifetimes: true, takesSwitch: true } as const

export type ClientCapability = keyof typeof CLIENT_CAPABILITIES
