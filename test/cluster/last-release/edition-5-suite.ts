/** While a game moves from edition 4 on 0.7.0 to edition 5, clients and servers of both meet. They play through stalls here. */
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { Impairment } from '@tickmesh/shared'
import { createLinkPair, type Link } from '@tickmesh/shared/internal'
import { beforeAll, describe, expect, it } from 'vitest'
import { FrozenLink } from '../../netcode/frozen-link.ts'
import { folderOfRelease, RELEASE_0_7 } from './peers.ts'
import * as runnerSide from './runner-side.ts'

type Side = typeof runnerSide & { readonly edition: number }

const TODAY: Side = { ...runnerSide, edition: 5 }
const RUN_MS = 600

async function loadRelease(): Promise<Side> {
  const copy = join(folderOfRelease(RELEASE_0_7.slice(0, 8)), 'test/cluster/last-release/runner-side.ts')
  cpSync(new URL('runner-side.ts', import.meta.url), copy)
  return { ...(await import(copy)), edition: 4 }
}

/** The player runs and jumps during a stall of the uplink, and again during a longer stall of both directions. */
async function play(server: Side, client: Side, ordered: boolean, hasEvents = false) {
  const lab = new server.Lab({
    game: server.runnerGame(server.edition, hasEvents),
    rules: server.rules,
    seed: 1,
    development: false,
  })
  const delay = () => new Impairment({ delayMs: 20 })
  const [near, far] = createLinkPair(lab.scheduler, delay(), delay(), { ordered })
  const [uplink, downlink] = [new FrozenLink(!ordered), new FrozenLink(!ordered)]
  const fromServer: string[] = []
  const serverEnd = downlink.tap(far)
  const send: Link['send'] = (lane, bytes) => {
    fromServer.push(Buffer.from(bytes).toString('latin1'))
    serverEnd.send(lane, bytes)
  }
  lab.host.accept({ ...serverEnd, send })
  const move = { x: 0, y: 0 }
  const options = { link: 'websocket', sample: () => ({ move }), development: false } as const
  const game = client.runnerGame(client.edition, hasEvents)
  const joining = client.joinOver(game, uplink.tap(near), lab.clientHost(60), options)
  const [room] = await Promise.all([joining, lab.run(2_500)])
  const drawn = { x: 0, jumps: 0 }
  room.onFrame((view) => {
    const { x = 0, jumps = 0 } = view.runner.ownedBy(1) ?? {}
    Object.assign(drawn, { x, jumps })
  })
  async function stall(links: readonly FrozenLink[], ms: number) {
    for (const link of links) link.freeze()
    move.x = 1
    await lab.run(RUN_MS)
    move.x = 0
    room.press('jump')
    await lab.run(ms - RUN_MS)
    for (const link of links) link.thaw()
    await lab.run(2_500)
    expect(lab.host.runner.roomNamed('main')?.match.sim.world.byName.runner?.ownedBy(1)).toMatchObject(drawn)
    return { ...drawn, corrections: room.stats.ownCorrections }
  }
  const results = [await stall([uplink], 700), await stall([uplink, downlink], 1_800)] as const
  return { results, fromServer }
}

export function playsWithEdition5(): void {
  describe.each([
    { transport: 'a stream', ordered: true },
    { transport: 'datagrams', ordered: false },
  ])('through stalls on $transport', ({ ordered }) => {
    let release: Side
    let before: Awaited<ReturnType<typeof play>>
    beforeAll(async () => {
      release = await loadRelease()
      expect(() => release.runnerGame(5)).toThrow('has the editions 1, 2, 3, 4.')
      before = await play(release, release, ordered)
    }, 120_000)

    it('a client of 0.7.0 gets the same bytes from a server in edition 5 as from one of 0.7.0', async () => {
      expect(await play(TODAY, release, ordered)).toEqual(before)
    })

    it('a client in edition 5 plays on a server of 0.7.0 like a client of 0.7.0', async () => {
      expect((await play(release, TODAY, ordered)).results).toEqual(before.results)
    })

    it('a game with events has another schema in edition 5, so a client of the other edition must reload', async () => {
      await expect(play(TODAY, release, ordered, true)).rejects.toMatchObject({ code: 'SCHEMA_MISMATCH' })
      await expect(play(release, TODAY, ordered, true)).rejects.toMatchObject({ code: 'SCHEMA_MISMATCH' })
    })

    it('the run in a stall counts in full only if both sides have edition 5', async () => {
      const { results, fromServer } = await play(TODAY, TODAY, ordered, true)
      expect(results[0]).toEqual({ x: (RUN_MS * 60) / 1000, jumps: 1, corrections: 0 })
      expect(before.results[0].x).toBeLessThan(results[0].x / 2)
      for (const added of ['maxInputWaitMs', 'missed'])
        expect([fromServer, before.fromServer].map((sent) => sent.join().includes(added))).toEqual([true, false])
    })
  })
}
