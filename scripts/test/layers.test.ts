import { expect, it } from 'vitest'
import { importsAgainstTheOrder } from '../checks/layers.ts'

const problems = (path: string, line: string) => importsAgainstTheOrder([{ path: `server/src/${path}`, lines: [line] }])

it.each([
  ['room/room.ts', "import type { Saves } from '../features/saves/saves.ts'", 'from features, which builds on room'],
  ['room/seats/seats.ts', "const run = await import('../../features/saves/saves.ts')", 'from features'],
  ['room/inputs/input-buffer.ts', "} from '../seats/seats.ts'", 'from seats, which builds on inputs'],
  ['room/match/match.ts', "export * from '../room.ts'", 'from the top folder'],
  ['room/votes/votes.ts', '', 'no place in the order'],
])('%s is refused with the line "%s"', (path, line, why) => {
  expect(problems(path, line)).toEqual([expect.stringContaining(why)])
})

it.each([
  ['features/saves/save-session.ts', "import { CoreRoom } from '../../room/room.ts'"],
  ['room/seats/seats.ts', "import { Match } from '../match/match.ts'"],
  ['room/state/replicated-table.ts', "import { Job } from '../../tick/time-sliced-jobs.ts'"],
])('%s may have the line "%s"', (path, line) => {
  expect(problems(path, line)).toEqual([])
})

it.each([
  ['shared/src/sim/a.ts', '../attachments/b.ts'],
  ['shared/src/math/a.ts', '#codec'],
  ['client-sdk/src/input/a.ts', '../prediction/b.ts'],
  ['tickmesh/src/supervisor/a.ts', '../commands/b.ts'],
  ['server/src/cluster/gossip/a.ts', '../node/b.ts'],
])('%s may not import a type from %s', (path, specifier) => {
  const imports = { '#codec': { browser: './src/math/b.ts', default: './src/wire/b.ts' } }
  const files = [
    { path, lines: [`import type { B } from '${specifier}'`] },
    { path: 'shared/package.json', lines: [JSON.stringify({ imports })] },
  ]
  expect(importsAgainstTheOrder(files)).toEqual([expect.stringContaining('which builds on')])
})
