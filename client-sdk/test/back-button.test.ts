/** A player follows a link and comes back by the Back button, or the machine changes its network. */
import { describe, expect, it } from 'vitest'
import type { ConnectionState, JoinOptions } from '../src/index.ts'
import { SpectatorPrediction } from '../src/prediction/spectator-prediction.ts'
import type { Pond } from './pond-game.ts'
import { PondLab } from './pond-lab.ts'
import { Tab } from './tab.ts'

async function playing(options: JoinOptions<Pond> = {}, graceMs = 15_000) {
  const lab = new PondLab({ graceMs })
  const tab = new Tab(lab)
  const { joined, links } = lab.joinByAddress(tab.host, options)
  const room = await lab.settle(joined)
  await lab.run(500)
  const states: ConnectionState[] = []
  const ends: string[] = []
  room.onConnection((state) => states.push(state))
  room.onClose(({ code }) => ends.push(code))
  return { lab, tab, room, links, states, ends, player: () => lab.server.players[0] }
}

describe('a page that the browser keeps while the player is elsewhere', () => {
  it.each([false, true])(
    'plays on as the same player (resumeAfterReload: %s)',
    { tags: ['long'] },
    async (resumeAfterReload) => {
      const { lab, tab, room, links, ends, player } = await playing({ resumeAfterReload })
      const before = player()
      tab.followLink()
      await lab.run(50)
      expect({ closed: links[0]?.closedWith, away: before?.away }).toEqual({ closed: 'CONNECTION_LOST', away: true })
      await lab.run(10_000)
      tab.goBack()
      await lab.run(1_000)
      expect({ open: room.open, state: room.connection.state, same: player() === before, ends }).toEqual({
        open: true,
        state: 'connected',
        same: true,
        ends: [],
      })
      const { drawnFrames } = room.stats
      room.press('fire')
      await lab.run(1_000)
      expect(room.stats.drawnFrames).toBeGreaterThan(drawnFrames + 50)
      expect(before?.applied[0]).toBe(1)
      expect(tab.kept.size).toBe(0)
    },
  )

  it.each([
    ['is no longer kept', 15_000, 30_000, 'RESUME_REFUSED'],
    ['was never kept', 0, 1_000, 'CONNECTION_LOST'],
  ])('joins again if its seat %s', async (_what, graceMs, awayMs, code) => {
    const { lab, tab, room, ends } = await playing({}, graceMs)
    const again = new Promise<typeof room>((resolve) => room.onClose(() => resolve(room.joinAgain())))
    tab.followLink()
    await lab.run(awayMs)
    expect({ ends, players: lab.server.players.length }).toEqual({ ends: [], players: 0 })
    tab.goBack()
    const next = await lab.settle(again)
    expect({ ends, open: next.open, resumed: next.resumed }).toEqual({ ends: [code], open: true, resumed: false })
  })

  it('gives its seat back if the browser has to load it again', async () => {
    const { lab, tab, player } = await playing({ options: { name: 'Ada' } })
    const before = player()
    tab.followLink()
    await lab.run(2_000)
    const room = await lab.settle(lab.joinByAddress(tab.load(), { options: { name: 'Eve' } }).joined)
    await lab.run(500)
    expect({ resumed: room.resumed, players: lab.server.players.length }).toEqual({ resumed: false, players: 1 })
    expect(player()).not.toBe(before)
    expect(lab.server.hellos.at(-1)).toMatchObject({ options: { name: 'Eve' } })
  })
})

it('a page that watches the room leaves the seat to the player who may come back', async () => {
  const { lab, tab, player } = await playing()
  const before = player()
  tab.followLink()
  await lab.run(500)
  const kept = [...tab.kept]
  const watching = { spectate: { hello: () => ({ spectate: 0 }), prediction: SpectatorPrediction }, timeoutMs: 1_000 }
  lab.joinByAddress(tab.load(), watching).joined.catch(() => {})
  await lab.run(500)
  expect(lab.server.hellos.at(-1)).toMatchObject({ spectate: 0 })
  expect({ away: before?.away, kept: [...tab.kept] }).toEqual({ away: true, kept })
})

describe('a machine that changes its network', () => {
  it('dials at once, and does not wait until the silence is long enough', async () => {
    const { lab, tab, links, states } = await playing()
    if (links[0] !== undefined) links[0].dead = true
    await lab.run(600)
    expect(states).toEqual([])
    tab.findNetwork()
    await lab.run(300)
    expect(states.map(({ state }) => state)).toEqual(['reconnecting', 'connected'])
  })

  it('keeps a link that still works', async () => {
    const { lab, tab, links, states } = await playing()
    tab.findNetwork()
    await lab.run(5_000)
    expect({ states, links: links.length }).toEqual({ states: [], links: 1 })
  })

  it('does not wait for the next attempt', async () => {
    const lab = new PondLab({ graceMs: 60_000 })
    const tab = new Tab(lab)
    let hasNetwork = true
    const { joined, links, urls } = lab.joinByAddress(tab.host, {}, () => hasNetwork)
    const room = await lab.settle(joined)
    hasNetwork = false
    links[0]?.breakOff()
    await lab.run(20_000)
    hasNetwork = true
    const { length } = urls
    while (urls.length === length && room.connection.waitMs < 1_000) await lab.run(10)
    tab.findNetwork()
    await lab.run(300)
    expect(room.connection.state).toBe('connected')
  })
})
