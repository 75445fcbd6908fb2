/** Clients and servers of the last release and of this one play through stalls together. */
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { createLinkPair, Impairment } from '@tickmesh/shared/internal'
import { beforeAll, describe, expect, it } from 'vitest'
import { FrozenLink } from '../../netcode/frozen-link.ts'
import { folderOfRelease, LAST_RELEASE } from './peers.ts'
import * as runnerSide from './runner-side.ts'

type Side = typeof runnerSide

const TODAY: Side = runnerSide
const RUN_MS = 600

async function loadRelease(): Promise<Side> {
  const copy = join(folderOfRelease(LAST_RELEASE), 'test/cluster/last-release/runner-side.ts')
  cpSync(new URL('runner-side.ts', import.meta.url), copy)
  return import(copy)
}

/** The player runs and jumps during a stall of the uplink, and again during a longer stall of both directions. */
async function play(server: Side, client: Side, ordered: boolean) {
  const lab = new server.Lab({
    game: server.runnerGame(),
    rules: server.rules,
    seed: 1,
    development: false,
  })
  const delay = () => new Impairment({ delayMs: 20 })
  const [near, far] = createLinkPair(lab.scheduler, delay(), delay(), { ordered })
  const [uplink, downlink] = [new FrozenLink(!ordered), new FrozenLink(!ordered)]
  lab.host.accept(downlink.tap(far))
  const move = { x: 0, y: 0 }
  const options = { link: 'websocket', sample: () => ({ move }), development: false } as const
  const game = client.runnerGame()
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
  return [await stall([uplink], 700), await stall([uplink, downlink], 1_800)] as const
}

export function playsThroughStalls(): void {
  describe.each([
    { transport: 'a stream', ordered: true },
    { transport: 'datagrams', ordered: false },
  ])('through stalls on $transport', ({ ordered }) => {
    let release: Side
    let before: Awaited<ReturnType<typeof play>>
    beforeAll(async () => {
      release = await loadRelease()
      before = await play(release, release, ordered)
    }, 120_000)

    it('its client plays alike on this server, which also runs the jump in the long stall', async () => {
      const [short, long] = await play(TODAY, release, ordered)
      expect(short).toEqual(before[0])
      expect(long).toMatchObject({ x: before[1].x, jumps: 2 })
      expect(long.corrections).toBeLessThanOrEqual(before[1].corrections)
    })

    it('both clients play alike on its server', async () => {
      expect(await play(release, TODAY, ordered)).toEqual(before)
    })

    it('the run in a stall counts in full', () => {
      expect(before[0]).toEqual({ x: (RUN_MS * 60) / 1000, jumps: 1, corrections: 0 })
    })
  })
}
