/** Separates what the browser stores for the players of one tab. */

export interface LocalPlayer {
  readonly localPlayer?: number | undefined
}

/** The end of a player's storage keys. It is empty for the first player, as in the keys that earlier releases have stored. */
export function playerSuffix({ localPlayer = 1 }: LocalPlayer): string {
  return localPlayer === 1 ? '' : ` ${localPlayer}`
}
