/** Six matches of mine.ts, and what their backend must have booked in the end. */
import { expect } from 'vitest'

export const ROOMS = ['a', 'b', 'c', 'd', 'e', 'f']
export const dig = (player) => player.request('dig', {}, { timeoutMs: 90_000 })

/** `pid` in the result is the process of the first room. */
export async function startMatches(deployment) {
  const players = await Promise.all(ROOMS.map((room) => deployment.enter(room)))
  await deployment.whole()
  const owed = []
  let digs = 0
  async function allDig() {
    const answers = await Promise.all(players.map(dig))
    digs++
    expect(answers).toMatchObject(ROOMS.map(() => ({ dug: digs, gems: digs })))
    owed.push(...ROOMS.map((room) => `${room}: dig ${digs}`))
    return answers[0].pid
  }
  async function expectAllPaid() {
    const { soon, backend, metric } = deployment
    owed.push(...ROOMS.flatMap((room) => [`${room}: wage for ${digs}`, `${room}: result`]))
    await soon(() => metric('rooms')).toBe(0)
    await soon(() => [backend.booked(), backend.unanswered()]).toEqual([owed.toSorted(), []])
  }
  async function playToEnd() {
    await allDig()
    for (const player of players) player.send('finish', {})
    await expectAllPaid()
  }
  return { deployment, players, owed, allDig, expectAllPaid, playToEnd, pid: await allDig() }
}
