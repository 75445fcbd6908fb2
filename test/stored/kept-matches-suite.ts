/** `record/kept-matches.ts` says what happened in these matches. */
import { readFileSync } from 'node:fs'
import { join } from 'tickmesh/client'
import { describe, expect, it, onTestFinished } from 'vitest'
import { mineOf } from './games/mine.ts'
import { asGuest, SET_UPS, startMine } from './mine-server.ts'
import { type IsChosen, type LoadDump, releasesSince, restoreTab, unpackStored } from './stored-files.ts'

const PATIENCE = { timeout: 30_000 }

async function expectResumed(folder: string, flags: readonly string[], hasEndedMatch: boolean) {
  const { game } = mineOf()
  const server = startMine(folder, flags)
  onTestFinished(() => server.stop('SIGKILL'))
  const url = await server.url()
  restoreTab(folder, url)
  const ann = await join(game, url, { ...asGuest('ann'), room: 'pit', resumeAfterReload: true })
  onTestFinished(() => ann.leave())
  const { holes, shifts } = ann.attributes
  expect({ seat: ann.seat, players: ann.players.size, holes }, server.output()).toEqual({
    seat: 2,
    players: 1,
    holes: 2,
  })
  expect(await ann.request('dig', { depth: 1 })).toEqual({ gold: 13 })
  await expect.poll(() => [...ann.debug.server.hole].map(({ depth }) => depth), PATIENCE).toEqual([7, 12, 1])
  await expect.poll(() => ann.attributes.shifts, PATIENCE).toBeGreaterThan(shifts)

  const [ofBob, ofCy] = readFileSync(`${folder}/payouts.txt`, 'utf8').split('\n')
  const payouts = hasEndedMatch ? [ofBob, ofCy] : [ofBob]
  await expect.poll(server.payouts, PATIENCE).toEqual(payouts)
  for (const [name, gold] of Object.entries({ bob: 7, cy: 30 })) {
    const player = await join(game, url, { ...asGuest(name), room: 'pit' })
    onTestFinished(() => player.leave())
    expect(await player.request('dig', { depth: 0 })).toEqual({ gold })
  }
  expect(server.payouts()).toEqual(payouts)
}

export function keptMatchesSuite(isChosen: IsChosen, loadDump: LoadDump): void {
  const rows = releasesSince('0.5.0').flatMap((release) => SET_UPS.map((setUp) => ({ release, ...setUp })))
  describe('kept matches resume whole, with the same effect ids', () => {
    it.for(rows.filter(({ release, name }) => isChosen(release, `kept-${name}`)))(
      '$name of $release, on $database',
      async ({ release, name, database, flags }, { skip }) => {
        const folder = unpackStored(release, `kept-${name}`)
        const url = database === 'PostgreSQL' && (await loadDump(readFileSync(`${folder}/dump.sql`), skip))
        // Before 0.7.0, a handover leaves ended matches to the old server.
        const hasEndedMatch = name !== 'handover' || !['0.5.0', '0.6.0'].includes(release)
        await expectResumed(folder, url ? [...flags, `--database=${url}`] : flags, hasEndedMatch)
      },
    )
  })
}
