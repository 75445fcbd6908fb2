/**
 * `npm run bench -- restart` measures how long players wait for a server with `keepMatches`, on real sockets and files.
 *   --only volume,overlap,resume,handover   --starter strike   --restarts 20   --rooms 500   --json
 *
 * `volume` and `overlap` restart the server of one room: see `pauses.ts`. `resume.ts` resumes `--rooms` rooms from disk,
 * and `handover.ts` moves as many idle rooms through PostgreSQL.
 */
import { option, readOptions } from '../options.ts'
import { finish } from '../report.ts'
import { STARTERS } from './games.ts'
import { measureHandover } from './handover.ts'
import { measureOverlap, measureVolume } from './pauses.ts'
import { measureResume } from './resume.ts'
import { Stage } from './stage.ts'

export type RestartResult = Awaited<ReturnType<typeof measure>>

export async function run(args: readonly string[]): Promise<void> {
  finish(args, await measure(args))
}

async function measure(args: readonly string[]) {
  const { only, starter, restarts, rooms } = readOptions(args, {
    only: option.list(['volume', 'overlap', 'resume', 'handover']),
    starter: option.choice(STARTERS),
    restarts: option.number(20, 1, 1_000),
    rooms: option.number(500, 1, 10_000),
  })
  const part = <Figures>(name: (typeof only)[number], game: string, use: (stage: Stage) => Promise<Figures>) =>
    only.includes(name) ? Stage.during(game, use) : undefined
  return {
    pauses: {
      ...(await part('volume', starter, (stage) => measureVolume(stage, restarts))),
      ...(await part('overlap', starter, (stage) => measureOverlap(stage, restarts))),
    },
    resume: await part('resume', starter, (stage) => measureResume(stage, rooms)),
    handover: await part('handover', 'idle', (stage) => measureHandover(stage, rooms)),
  }
}
