/** Runs one column of table-cells.ts, with real processes. */
import { afterAll, beforeAll, describe, it } from 'vitest'
import { startPostgres } from '../../../test/stores/postgres-process.ts'
import { SampleProject } from '../cli/sample-project.ts'
import { deploymentOf, release } from './deployment.ts'
import { CLUSTER, SET_UPS } from './documented-set-ups.ts'
import { startMatches } from './running-matches.ts'
import { TABLE } from './table-cells.ts'

export function tableSuite(setUp) {
  describe(setUp, { timeout: 360_000 }, () => {
    let project: SampleProject
    let postgres: Awaited<ReturnType<typeof startPostgres>>
    let databases = 0

    beforeAll(async () => {
      project = SampleProject.light(undefined, ['pg'])
      await release(project, 'none')
      postgres = await startPostgres([])
      await postgres.sql(`CREATE USER game PASSWORD 'secret'`)
    }, 180_000)
    afterAll(() => Promise.all([project?.remove(), postgres?.end()]))

    async function newDatabase() {
      await postgres.sql(`CREATE DATABASE game${++databases} OWNER game`)
      return `postgres://game:secret@127.0.0.1:${postgres.port}/game${databases}`
    }

    for (const [event, ...cells] of TABLE) {
      const [text, ...trials] = cells[SET_UPS.indexOf(setUp)]
      for (const { name, run, flags = [], from = setUp, hasPostgres = setUp === CLUSTER } of trials)
        it(`${event}: ${text} (${name})`, async () => {
          const deployment = await deploymentOf(project, hasPostgres ? await newDatabase() : undefined, {
            added: flags,
          })
          await deployment.start(from)
          await run(deployment, await startMatches(deployment))
        })
    }
  })
}
