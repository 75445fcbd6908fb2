/** The kinds of trial, and the events that several trials share. `pid` is the process of the first room. */
import { expect } from 'vitest'
import { dig } from './running-matches.ts'

export const KEEP = { flags: ['--keep-matches'] }
export const POSTGRES = { hasPostgres: true }

export const save = (player) => player.request('save', {}, { timeoutMs: 90_000 })

/** Each match must resume without losing progress, and the backend must get each payout exactly once. */
export const goesOn = (name, event, options) => ({
  name,
  ...options,
  async run(deployment, matches) {
    await event(deployment, matches)
    await matches.playToEnd()
  },
})

/** Every client must learn that its match is over. No hook runs, and the players keep their last save. */
export const ends = (name, event, options) => ({
  name,
  ...options,
  async run(deployment, { players, owed }) {
    const { soon, backend } = deployment
    await Promise.all(players.map(save))
    await soon(backend.booked).toEqual(owed.toSorted())
    await event(deployment)
    await soon(() => players.filter(({ open }) => open).length).toBe(0)
    expect(await dig(await deployment.enter('a'))).toMatchObject({ dug: 1, gems: 2 })
    await soon(backend.booked).toEqual([...owed, 'a: dig 1'].sort())
  },
})

export const killOne = (_, { pid }) => process.kill(pid, 'SIGKILL')

/**
 * Three more matches end. The backend has booked their wages, but the server does not know that when `kill` runs. It gets
 * the process of the first of them.
 */
export const withPayoutsInFlight =
  (kill) =>
  async (deployment, { owed }) => {
    const { soon, backend } = deployment
    const rooms = ['x', 'y', 'z']
    const players = await Promise.all(rooms.map((room) => deployment.enter(room)))
    const [{ pid }] = await Promise.all(players.map(dig))
    owed.push(...rooms.map((room) => `${room}: dig 1`))
    await deployment.whole()
    await soon(backend.booked).toEqual(owed.toSorted())
    backend.losesAnswers = true
    for (const player of players) player.send('finish', {})
    owed.push(...rooms.map((room) => `${room}: wage for 1`))
    await soon(backend.booked).toEqual(expect.arrayContaining(owed))
    await kill(deployment, { pid })
    backend.losesAnswers = false
    owed.push(...rooms.map((room) => `${room}: result`))
  }

/** A seventh room gets this message. There was no deploy, so that room must end and pay without being held. */
export const badRoom = (message) =>
  goesOn(`another room's code ${message}s`, async (deployment, { owed }) => {
    const victim = await deployment.enter('cursed')
    await deployment.whole()
    victim.send(message, {})
    await deployment.soon(() => victim.open).toBe(false)
    owed.push('cursed: wage for 0', 'cursed: result')
  })
