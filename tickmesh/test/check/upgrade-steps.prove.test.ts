/** `tickmesh check` names the line of each mistake that the changelog's upgrade steps describe. */
import { readFileSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import { locateProblems } from '../../src/commands/check/locate-problems.ts'
import type { PlacedProblem } from '../../src/testing/check/problem.ts'
import { SampleProject } from '../cli/sample-project.ts'

const PAGE = `import { Counter } from 'prom-client' // TYPE_ERROR
import { Impairment } from 'tickmesh' // TYPE_ERROR
import { Shard } from 'tickmesh/server/cluster' // TYPE_ERROR
import { readTiled } from 'tickmesh/tiled'
readTiled('', { inheritFromXml: true }) // TYPE_ERROR
`

it('each marked line of the game is reported, with its code', { timeout: 180_000 }, async () => {
  const project = SampleProject.light(new URL('upgraded-game', import.meta.url), ['typescript'])
  onTestFinished(() => project.remove())
  project.write({ 'src/page.js': PAGE })
  const check = project.run('check', '--json', '--seconds', '5')
  const [json = ''] = await check.prints(/^\{"ok".*\}$/m)
  const problems: { code: string; place?: string }[] = JSON.parse(json).problems
  const found = problems.map(({ code, place }) => `${place?.replace(/:\d+$/, '')} ${code}`)
  const marked = ['game', 'page', 'server'].flatMap((name) =>
    readFileSync(`${project.folder}/src/${name}.js`, 'utf8')
      .split('\n')
      .flatMap((line, at) => line.match(/(?<=\/\/ )[A-Z_]+$/)?.map((code) => `src/${name}.js:${at + 1} ${code}`) ?? []),
  )
  expect(marked.length).toBeGreaterThan(20)
  expect(
    marked.filter((one) => !found.includes(one)),
    found.join('\n'),
  ).toEqual([])

  // With this mistake, no match can start.
  project.change('src/server.js', ", around: ['hero']", '')
  const [refusal] = await project.run('check', '--json').prints(/^\{"ok".*\}$/m)
  expect(JSON.parse(refusal).problems).toContainEqual(
    expect.objectContaining({ code: 'BAD_ARGUMENT', place: expect.stringContaining('src/server.js:49') }),
  )
})

const text = `defineGame({
  edition: 3,
  events: { boom: {} },
  entities: {
    hero: { step() {} },
    rock: { step() {} },
  },
})`

it.each([
  [{ where: 'events.boom' }, 3],
  [{ where: 'cave: entities.rock.step' }, 6],
  [{ where: 'entities.hero.motion' }, 5],
  [{ where: 'game', code: 'BAD_DEFINITION', message: 'cave.edition is 3', place: 'a.ts:1:1' }, 2],
  [{ where: 'entities.rock.step', place: 'a.ts:9:1' }, 9],
  [{ where: 'step' }, undefined],
])('the problem %o is in line %s', (given, line) => {
  const problem = { level: 'error' as const, code: 'ERROR', message: '', remedy: '', ...given }
  const [located] = locateProblems<PlacedProblem>([problem], [{ name: 'a.ts', text }])
  expect(located?.place?.split(':')[1]).toBe(line?.toString())
})
