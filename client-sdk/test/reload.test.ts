import { NetError } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import { joinThrough } from '../src/index.ts'
import { JoinedRoom } from '../src/room/joined-room.ts'
import { pond } from './pond-game.ts'
import { PondLab } from './pond-lab.ts'
import { A, B, PondShards, SECOND } from './pond-shards.ts'
import { Tab } from './tab.ts'

const lost = { code: 'CONNECTION_LOST', message: '' } as const

async function joined(options: { resumeAfterReload?: boolean; graceMs?: number }) {
  const lab = new PondLab({ graceMs: options.graceMs ?? 20_000 })
  const tab = new Tab(lab)
  const { joined, links } = lab.joinByAddress(tab.host, options)
  const room = await lab.settle(joined)
  await lab.run(500)
  /** Leaves the page, and loads it again in the same tab. */
  const reload = async (awayMs = 400) => {
    tab.leave()
    tab.host.frozenUntilMs = Number.POSITIVE_INFINITY
    links[0]?.close(lost)
    await lab.run(awayMs)
    const next = lab.joinByAddress(tab.load(), options)
    const again = await lab.settle(next.joined)
    await lab.run(500)
    return { room: again, links: next.links }
  }
  return { lab, tab, room, links, reload, player: () => lab.server.players[0] }
}

describe('a page that is reloaded', () => {
  it('resumes as the same player, with its seat and its press counters', async () => {
    const { lab, tab, room, reload, player } = await joined({ resumeAfterReload: true })
    room.press('fire')
    room.press('horn')
    await lab.run(500)
    const before = player()
    expect([...(before?.applied ?? [])]).toEqual([1, 1])
    const { room: again, links } = await reload()
    expect({ seat: again.seat, same: player() === before, players: lab.server.players.length }).toEqual({
      seat: room.seat,
      same: true,
      players: 1,
    })
    expect(lab.server.hellos.map(({ resume }) => typeof resume)).toEqual(['undefined', 'string'])
    again.press('fire')
    await lab.run(500)
    expect([...(before?.applied ?? [])]).toEqual([2, 1])
    expect({ kept: tab.kept.size, links: links.length }).toEqual({ kept: 0, links: 1 })
  })

  it('leaves no token behind if the player follows a link and comes back before the page has joined', async () => {
    const { lab, tab, links } = await joined({ resumeAfterReload: true })
    tab.leave()
    const next = tab.load()
    links[0]?.close(lost)
    await lab.run(400)
    const again = lab.joinByAddress(next, { resumeAfterReload: true })
    await lab.run(10)
    tab.followLink()
    expect(tab.kept.size).toBe(1)
    tab.goBack()
    expect((await lab.settle(again.joined)).resumed).toBe(true)
    expect(tab.kept.size).toBe(0)
  })

  it('remembers the attributes of its room, also if the server restarts for longer than it keeps seats', async () => {
    const lab = new PondLab({ graceMs: 5_000, created: { mode: 'quick' } })
    const tab = new Tab(lab)
    const options = { resumeAfterReload: true }
    await lab.settle(lab.joinByAddress(tab.host, options).joined)
    tab.leave()
    await lab.run(6_000)
    const refused = lab.joinByAddress(tab.load(), options, () => false).joined
    await expect(lab.settle(refused)).rejects.toMatchObject({ code: 'CONNECT_FAILED' })
    await lab.settle(lab.joinByAddress(tab.load(), options).joined)
    expect(lab.server.hellos.map(({ created }) => created)).toEqual([undefined, { mode: 'quick' }])
  })

  it('stores nothing while it is open, so a duplicate of the tab is another player', async () => {
    const { lab, tab } = await joined({ resumeAfterReload: true })
    expect(tab.kept.size).toBe(0)
    const copy = new Tab(lab)
    for (const [key, value] of tab.kept) copy.kept.set(key, value)
    await lab.settle(lab.joinByAddress(copy.host, { resumeAfterReload: true }).joined)
    expect(lab.server.players).toHaveLength(2)
  })

  it('continues as the same player, however often it is reloaded before it is back', async () => {
    const { lab, tab, room, reload, player } = await joined({ resumeAfterReload: true })
    const before = player()
    tab.leave()
    for (const afterMs of [1, 30, 60, 90]) {
      const { joined: cut } = lab.joinByAddress(tab.load(), { resumeAfterReload: true })
      cut.catch(() => {})
      await lab.run(afterMs)
      tab.leave()
    }
    const { room: again } = await reload()
    expect({ seat: again.seat, resumed: again.resumed, same: player() === before }).toEqual({
      seat: room.seat,
      resumed: true,
      same: true,
    })
    expect(lab.server.players).toHaveLength(1)
  })

  it('whose tab was duplicated meanwhile continues in one of them, and the other one gets a new player', async () => {
    const { lab, tab, player } = await joined({ resumeAfterReload: true })
    const before = player()
    tab.leave()
    const copy = new Tab(lab)
    for (const [key, value] of tab.kept) copy.kept.set(key, value)
    const rooms = []
    for (const { host } of [{ host: tab.load() }, copy]) {
      rooms.push(await lab.settle(lab.joinByAddress(host, { resumeAfterReload: true }).joined))
      await lab.run(500)
    }
    expect(rooms.map(({ open, resumed }) => ({ open, resumed }))).toEqual([
      { open: true, resumed: true },
      { open: true, resumed: false },
    ])
    expect({ players: lab.server.players.length, same: player() === before }).toEqual({ players: 2, same: true })
  })

  it('leaves the room at once if it may store nothing', async () => {
    const { lab, tab } = await joined({ resumeAfterReload: true })
    tab.hasStorage = false
    tab.leave()
    await lab.run(50)
    expect(lab.server.players).toHaveLength(0)
  })

  it('joins as a new player if the server refuses its resume token, or if the grace time is over', async () => {
    for (const [awayMs, hellos] of [
      [400, 3],
      [30_000, 2],
    ] as const) {
      const { lab, reload, player } = await joined({ resumeAfterReload: true })
      const before = player()
      if (before !== undefined) before.secret = 'another'
      const { room } = await reload(awayMs)
      expect({ open: room.open, hellos: lab.server.hellos.length, same: player() === before && awayMs > 400 }).toEqual({
        open: true,
        hellos,
        same: false,
      })
      expect(lab.server.hellos.at(-1)).not.toHaveProperty('resume')
    }
  })

  it('finds its room on the standby if the shard died meanwhile', async () => {
    const lab = new PondShards()
    const tab = new Tab(lab)
    const dials: string[] = []
    const open = async (url: string) => {
      dials.push(url)
      if (url === A && lab.a.stopped) throw new NetError('CONNECT_FAILED', 'the shard is down.', '')
      const { link, far } = lab.connect(tab.host, true, {})
      const shard = url === A ? lab.a : lab.b
      shard.accept(far)
      return link
    }
    const join = async () => {
      const room = await lab.settle(joinThrough(pond, A, tab.host, open, { resumeAfterReload: true }))
      if (!(room instanceof JoinedRoom)) throw new Error('join() did not return a JoinedRoom')
      await lab.run(500)
      return room
    }
    const { seat } = await join()
    tab.leave()
    lab.a.die()
    tab.load()
    lab.b.goOnFrom(lab.a, lab.a.tick, SECOND, 100)
    const room = await join()
    expect({ url: room.url, seat: room.seat, dials }).toEqual({ url: B, seat, dials: [A, A, B] })
    expect(lab.b.players[0]?.resumes).toBe(1)
  })

  it('leaves the room if `resumeAfterReload` is not set, so that its seat is free at once', async () => {
    const { lab, tab, room } = await joined({})
    tab.leave()
    await lab.run(50)
    expect({ open: room.open, players: lab.server.players.length }).toEqual({ open: false, players: 0 })
    expect({ kept: tab.kept.size, listeners: tab.listeners }).toEqual({ kept: 0, listeners: 0 })
  })
})

describe('the hello of a client', () => {
  it('contains a new credential for each join, a ticket for the first one, and neither for a resume', async () => {
    const lab = new PondLab({ graceMs: 20_000 })
    let asked = 0
    const auth = async () => `token ${++asked}`
    const { joined, player } = lab.dial({ auth, ticket: 'once', fate: () => 'ordered' })
    await lab.settle(joined)
    player.link.close(lost)
    await lab.run(1_000)
    expect(lab.server.hellos).toHaveLength(2)
    expect(lab.server.hellos[0]).toMatchObject({ auth: 'token 1', ticket: 'once' })
    expect(lab.server.hellos[0]).not.toHaveProperty('room')
    expect(Object.keys(lab.server.hellos[1] ?? {}).sort()).toEqual(
      ['create', 'game', 'heard', 'protocol', 'resume', 'room', 'schema', 't'].sort(),
    )
    expect(asked).toBe(1)
  })

  it('is not sent if the page cannot provide a credential, and the join fails with the error of the page', async () => {
    const lab = new PondLab()
    const { joined, link } = lab.dial({ auth: () => Promise.reject(new Error('signed out')) })
    await expect(lab.settle(joined)).rejects.toThrow('signed out')
    expect({ hellos: lab.server.hellos.length, closed: link.closedWith }).toEqual({ hellos: 0, closed: 'LEFT' })
  })
})
