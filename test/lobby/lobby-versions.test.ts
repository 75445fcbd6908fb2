/** The lobby while a cluster runs two versions of a game: shard 0 has the old one, and shard 1 the new one. */
import type { Lobby } from '@tickmesh/client'
import type { LobbyPlace } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import { LobbyShards, Tab } from './lobby-shards.ts'

const OLD = 0
const NEW = 1

class Visitor {
  readonly tab = new Tab()
  readonly calls: LobbyPlace[] = []
  readonly #net: LobbyShards
  readonly #name: string
  #lobby: Lobby | undefined

  constructor(net: LobbyShards, name: string) {
    this.#net = net
    this.#name = name
  }

  get lobby(): Lobby {
    if (this.#lobby === undefined) throw new Error(`${this.#name} has no page.`)
    return this.#lobby
  }

  async load(build: string | undefined, shard: number): Promise<this> {
    await this.#net.leavePage(this.tab)
    this.tab.build = build
    this.#lobby = await this.#net.open(this.tab, [shard], { name: this.#name })
    this.#lobby.onCalled((place) => this.calls.push(place))
    return this
  }
}

/** Ada leads a party with Bo. */
async function party(adasBuild: string, bosBuild: string) {
  const net = new LobbyShards(2, ['old', 'new'])
  const ada = await new Visitor(net, 'Ada').load(adasBuild, OLD)
  const bo = await new Visitor(net, 'Bo').load(bosBuild, NEW)
  const { code } = await net.get(ada.lobby.createParty())
  await net.get(bo.lobby.joinParty(code))
  await net.run(600)
  return { net, ada, bo, code }
}

const runs = (net: LobbyShards, shard: number, { room }: LobbyPlace) => net.server(shard).host.rooms.has(room)

describe('pages of two versions', () => {
  async function withRooms() {
    const net = new LobbyShards(2, ['old', 'new'])
    const old = (await new Visitor(net, 'Ada').load('old', NEW)).lobby
    const fresh = (await new Visitor(net, 'Bo').load('new', OLD)).lobby
    await net.get(old.create({ room: 'past' }))
    await net.get(fresh.create({ room: 'future' }))
    await net.run(600)
    return { net, old, fresh }
  }

  it('see and get only rooms of their own, and one without a build name sees all', async () => {
    const { net, old, fresh } = await withRooms()
    const any = (await new Visitor(net, 'Cy').load(undefined, NEW)).lobby
    const seen = [old, fresh, any].map(({ rooms }) => rooms.map(({ id }) => id))
    expect(seen).toEqual([['past'], ['future'], ['future', 'past']])
    expect((await net.get(old.quickMatch())).room).toBe('past')
    expect((await net.get(fresh.quickMatch())).room).toBe('future')
    await expect(net.get(fresh.find('past'))).rejects.toMatchObject({ code: 'ROOM_FULL' })
    await expect(net.get(fresh.create({ room: 'past' }))).rejects.toMatchObject({ code: 'ROOM_FULL' })
  })

  it('hear when their version is outdated, still find its rooms, and hear of a rollback', async () => {
    const { net, old, fresh } = await withRooms()
    const heard: boolean[] = []
    old.onOutdated((outdated) => heard.push(outdated))
    net.drain(OLD)
    await net.run(400)
    expect([old.outdated, fresh.outdated]).toEqual([true, false])
    expect((await new Visitor(net, 'Cy').load('old', NEW)).lobby.outdated).toBe(true)
    expect((await net.get(old.find('past'))).room).toBe('past')
    await expect(net.get(old.find('future'))).rejects.toMatchObject({ code: 'SCHEMA_MISMATCH' })
    net.drain(OLD, false)
    await net.run(400)
    expect(heard).toEqual([true, false])
  })
})

describe('a party during a release', () => {
  it('plays on the old version while all members have it', async () => {
    const { net, ada, bo } = await party('old', 'old')
    expect([ada.lobby.outdated, bo.lobby.outdated]).toEqual([false, false])
    expect(runs(net, OLD, await net.get(ada.lobby.quickMatch()))).toBe(true)
  })

  it('asks the member with the earlier version to reload, and its match waits for that', async () => {
    const { net, ada, bo } = await party('new', 'old')
    expect([ada.lobby.outdated, bo.lobby.outdated]).toEqual([false, true])
    expect(ada.lobby.party?.members.map(({ outdated }) => outdated)).toEqual([undefined, true])
    const match = ada.lobby.quickMatch()
    await net.run(2_000)
    await bo.load('new', NEW)
    const place = await net.get(match)
    await net.run(400)
    expect([runs(net, NEW, place), bo.calls.map(({ room }) => room)]).toEqual([true, [place.room]])
  })

  it('gets an error that names the member who does not reload', async () => {
    const { net, ada } = await party('new', 'old')
    await expect(net.get(ada.lobby.quickMatch())).rejects.toThrow(/Bo has another version/)
  })

  it('tells a leader with the earlier version to reload', async () => {
    const { net, ada } = await party('old', 'new')
    expect(ada.lobby.outdated).toBe(true)
    await expect(net.get(ada.lobby.quickMatch())).rejects.toMatchObject({ code: 'SCHEMA_MISMATCH' })
  })

  it('notices the version of a friend who has joined through another shard a moment ago', async () => {
    const net = new LobbyShards(2, ['old', 'new'])
    const ada = await new Visitor(net, 'Ada').load('old', OLD)
    const { code } = await net.get(ada.lobby.createParty())
    await net.run(600)
    net.spreads = false
    const bo = await new Visitor(net, 'Bo').load('new', NEW)
    await net.get(bo.lobby.joinParty(code))
    const match = ada.lobby.quickMatch().catch((error) => error)
    await net.run(300)
    net.spreads = true
    expect(await net.get(match)).toMatchObject({ code: 'SCHEMA_MISMATCH' })
  })

  it('waits for a member who is reloading, and may come back with the new version', async () => {
    const { net, ada, bo } = await party('old', 'old')
    await net.leavePage(bo.tab)
    await net.run(300)
    const match = ada.lobby.quickMatch().catch((error) => error)
    await net.run(1_000)
    await bo.load('new', NEW)
    expect(await net.get(match)).toMatchObject({ code: 'SCHEMA_MISMATCH' })
  })

  it('is called before it hears of a new version, or gets no old room, whenever the old shard drains', {
    tags: ['long'],
  }, async () => {
    const outcomes = new Set<string>()
    for (let drainMs = 0; drainMs <= 300; drainMs += 20) {
      const { net, ada, bo } = await party('old', 'old')
      const heard: string[] = []
      bo.lobby.onCalled(() => heard.push('called'))
      bo.lobby.onOutdated(() => heard.push('outdated'))
      net.seatMs = 40
      const match = ada.lobby.quickMatch().then(
        () => 'found',
        ({ code }) => code,
      )
      await net.run(drainMs)
      net.drain(OLD)
      await net.run(1_000)
      outcomes.add([await match, ...heard].join())
    }
    expect([...outcomes]).toEqual(['SCHEMA_MISMATCH,outdated', 'found,called,outdated'])
  })

  it('does not call a member who comes back late with the new version into an old match', async () => {
    const { net, ada, bo } = await party('old', 'old')
    await net.leavePage(bo.tab)
    await net.get(ada.lobby.quickMatch())
    await net.run(600)
    await bo.load('new', NEW)
    await net.run(600)
    expect(bo.calls).toEqual([])
  })

  it('keeps its code, members and leader when all reload at once, and the old shard goes', async () => {
    const { net, ada, bo } = await party('old', 'old')
    const before = ada.lobby.party
    net.drain(OLD)
    await net.leavePage(ada.tab)
    await net.leavePage(bo.tab)
    await net.kill(OLD, 2_000)
    await bo.load('new', NEW)
    await ada.load('new', NEW)
    await net.run(600)
    expect([ada.lobby.party, bo.lobby.party]).toEqual([before, before])
    expect([ada.lobby.outdated, bo.lobby.outdated]).toEqual([false, false])
  })
})
