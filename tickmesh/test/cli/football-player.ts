/** A test adds this file to the page of the football starter. It plays with the arrow keys, and posts a report. */

/** What this file uses of the starter's room. */
interface FootballRoom {
  readonly stats: { readonly frames: number; readonly checkFailures: number }
  onFrame(draw: (view: { player: Iterable<{ owner: number; y: number }> }, frame: { own: number }) => void): void
}

/** The player turns this far from the middle of the pitch. A kick-off never puts a player so far out. */
const TURN_AT = 220
/** MurmurHash3 multiplies by this number when it finishes a checksum. */
const FINISH_FACTOR = 0x85eb_ca6b

/**
 * Runs from side to side until the player has turned `turns` times, and the page has decoded `snapshots` snapshots or
 * found a wrong checksum. Then it makes the browser compute wrong checksums, to show that the page compares them.
 */
export async function playAndReport(room: FootballRoom, turns: number, snapshots: number): Promise<void> {
  const inbox = new URLSearchParams(location.search).get('inbox') ?? ''
  const post = (result: object) => fetch(inbox, { method: 'POST', mode: 'no-cors', body: JSON.stringify(result) })
  addEventListener('error', ({ message }) => void post({ error: message }))
  const until = (isDone: () => boolean) => new Promise<void>((resolve) => room.onFrame(() => isDone() && resolve()))

  const player = runFromSideToSide(room)
  // A player that cannot move should fail the test with a report, not with a timeout.
  const hasPlayed = () => room.stats.frames >= (player.turns >= turns ? snapshots : 3 * snapshots)
  await until(() => hasPlayed() || room.stats.checkFailures > 0)
  const { frames, checkFailures } = room.stats
  const played = { turns: player.turns, snapshots: frames, wrongChecksums: checkFailures }

  const { imul } = Math
  Math.imul = (a, b) => imul(a, b) ^ (b === FINISH_FACTOR ? 1 : 0)
  await until(() => room.stats.checkFailures > checkFailures || room.stats.frames > frames)
  await post({ value: { ...played, noticesWrongBit: room.stats.checkFailures > checkFailures } })
}

function runFromSideToSide(room: FootballRoom): { readonly turns: number } {
  const player = { turns: 0 }
  room.onFrame((view, { own }) => {
    const y = [...view.player].find(({ owner }) => owner === own)?.y ?? 0
    if (player.turns % 2 === 0 ? y > TURN_AT : y < -TURN_AT) player.turns++
    const runsDown = player.turns % 2 === 0
    document.body.dispatchEvent(new KeyboardEvent('keyup', { code: runsDown ? 'ArrowUp' : 'ArrowDown', bubbles: true }))
    document.body.dispatchEvent(
      new KeyboardEvent('keydown', { code: runsDown ? 'ArrowDown' : 'ArrowUp', bubbles: true }),
    )
  })
  return player
}
